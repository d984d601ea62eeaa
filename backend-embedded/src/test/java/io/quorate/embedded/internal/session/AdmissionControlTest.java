package io.quorate.embedded.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.HeapBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Admission limits what sessions have in flight. A refusal takes nothing, and the end of an operation makes room. */
final class AdmissionControlTest {

    private static final long MAX_BYTES = 64L << 20;

    private final AdmissionControl admission = new AdmissionControl(new HeapBudget(4L << 30));

    @Test
    void operationsOfOneSessionAreLimited() {
        AdmissionControl.Share share = admission.newShare();
        for (int i = 0; i < AdmissionControl.MAX_OPERATIONS_PER_SESSION; i++) {
            share.admit(0);
        }
        assertThatExceptionOfType(BackendUnavailableException.class)
                .isThrownBy(() -> share.admit(0))
                .withMessageContaining("32768 operations of a session");
        admission.newShare().admit(0);
        share.release(1, 0);
        share.admit(0);
    }

    @Test
    void operationsOfAllSessionsAreLimited() {
        List<AdmissionControl.Share> shares = new ArrayList<>();
        for (int i = 0; i < AdmissionControl.MAX_OPERATIONS; i++) {
            if (i % AdmissionControl.MAX_OPERATIONS_PER_SESSION == 0) {
                shares.add(admission.newShare());
            }
            shares.get(shares.size() - 1).admit(0);
        }
        AdmissionControl.Share another = admission.newShare();
        assertThatExceptionOfType(BackendUnavailableException.class)
                .isThrownBy(() -> another.admit(0))
                .withMessageContaining("65536 operations of all sessions");
        assertThat(admission.operations.taken.get()).isEqualTo(AdmissionControl.MAX_OPERATIONS);
        shares.get(0).release(1, 0);
        another.admit(0);
    }

    @Test
    void bytesInFlightAreLimitedAndARefusalTakesNothing() {
        AdmissionControl.Share share = admission.newShare();
        share.admit(MAX_BYTES - 10);
        assertThatExceptionOfType(BackendUnavailableException.class)
                .isThrownBy(() -> share.admit(11))
                .withMessageContaining("bytes of all sessions");
        assertThat(admission.operations.taken.get()).isEqualTo(1);
        assertThat(admission.bytes.taken.get()).isEqualTo(MAX_BYTES - 10);
        share.admit(10);
        share.release(1, MAX_BYTES - 10);
        share.admit(11);
    }

    @Test
    void watchesAreLimitedPerSessionAndInAll() {
        List<AdmissionControl.Share> shares = new ArrayList<>();
        for (int i = 0; i < AdmissionControl.MAX_WATCHES; i++) {
            if (i % AdmissionControl.MAX_WATCHES_PER_SESSION == 0) {
                shares.add(admission.newShare());
            }
            shares.get(shares.size() - 1).admitWatch();
        }
        assertThatExceptionOfType(BackendUnavailableException.class)
                .isThrownBy(shares.get(0)::admitWatch)
                .withMessageContaining("10000 watches of a session");
        AdmissionControl.Share another = admission.newShare();
        assertThatExceptionOfType(BackendUnavailableException.class)
                .isThrownBy(another::admitWatch)
                .withMessageContaining("500000 watches of all sessions");
        shares.get(0).releaseWatch();
        another.admitWatch();
        assertThat(admission.watches.taken.get()).isEqualTo(AdmissionControl.MAX_WATCHES);
    }
}
