package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TicketNoteTest {

    @Test
    void noteWithoutFieldsIsTheBareName() {
        assertThat(TicketNote.ownedBy("ana").toBytes()).isEqualTo(Bytes.utf8("ana"));
        assertThat(TicketNote.of(Bytes.utf8("ana")).owner()).isEqualTo("ana");
    }

    @Test
    void fieldsSurviveStoring() {
        TicketNote note = TicketNote.of(
                TicketNote.ownedBy("a\\n=a").with("zone", "eu").shared().toBytes());

        assertThat(note.owner()).isEqualTo("a\\n=a");
        assertThat(note.field("zone")).contains("eu");
        assertThat(note.field("owner")).isEmpty();
        assertThat(note.isShared()).isTrue();
    }

    @Test
    void textOfAFieldCannotShareTheGrant() {
        String forged = "host\nshared=true\rshared=true\n";

        TicketNote note = TicketNote.of(
                TicketNote.ownedBy("ana").with(TicketNote.ADDRESS, forged).toBytes());

        assertThat(note.isShared()).isFalse();
        assertThat(note.field(TicketNote.ADDRESS)).contains(forged);
    }

    /** Another release or another recipe may have written the value. */
    @ParameterizedTest
    @ValueSource(strings = {"ana\0shared", "ana\0at host:80", "ana\nowner=ben\nshared=true\n"})
    void unknownValueHasAnOwnerAndSharesNothing(String value) {
        TicketNote note = TicketNote.of(Bytes.utf8(value));

        assertThat(note.owner()).isEqualTo("ana");
        assertThat(note.isShared()).isFalse();
    }

    @Test
    void missingOrBinaryValueSharesNothing() {
        assertThat(TicketNote.of(null).isShared()).isFalse();
        assertThat(TicketNote.of(Bytes.of(new byte[] {-1, -2, 0, 10, -64})).isShared())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "owner", "shared", "a=b", "a\nshared", "Zone"})
    void reservedOrMalformedFieldNameIsRefused(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TicketNote.ownedBy("ana").with(name, "true"));
    }
}
