package io.quorate.embedded.internal.tree.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.txn.AccessList.Grant;
import io.quorate.embedded.internal.tree.txn.AccessList.Identity;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessListTest {

    private static boolean allows(String range, String address) {
        AccessList list = new AccessList(List.of(new Grant(AccessList.READ, new Identity("ip", range))));
        return list.allows(List.of(new Identity("ip", address)), AccessList.READ);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3, 10.1.2.3, 10.1.2.4",
        "10.1.2.3/16, 10.1.200.9, 10.2.2.3",
        "10.1.2.3/9, 10.127.0.0, 10.128.0.0",
        "0.0.0.0/0, 255.1.1.1, 0:0:0:0:0:0:0:1",
        "::1, 0:0:0:0:0:0:0:1, 127.0.0.1",
        "fe80::a:0/112, fe80:0:0:0:0:0:a:ffff, fe80:0:0:0:0:0:b:0",
        "1:2:3:4:5:6:7:8, 1:2:3:4:5:6:7:8, 1:2:3:4:5:6:7:9"
    })
    void rangeCoversItsAddressesOnly(String range, String inside, String outside) {
        assertThat(new Identity("ip", range).isValid()).isTrue();
        assertThat(allows(range, inside)).isTrue();
        assertThat(allows(range, outside)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                "10.1.2",
                "10.1.2.256",
                "10.1.2.3/33",
                "10.1.2.3/x",
                "+1.1.1.1",
                ":",
                "1::2::3",
                "::12345",
                "::/129",
                "1.2.3.4.5",
                "1.2.3.",
                "1.2..4",
                ":::",
                "1:2:3:4:5:6:7",
                "1:2:3:4:5:6:7:8:9",
                "1:2:3:4::5:6:7:8",
                "1.2.3.4/:",
                "1.2.3.4/"
            })
    void textThatIsNoRangeIsRefused(String text) {
        assertThat(new Identity("ip", text).isValid()).isFalse();
    }

    @Test
    void longListDoesNotConfuseTwoClients() {
        Identity ann = new Identity("digest", "ann:x");
        AccessList list = new AccessList(Collections.nCopies(100, new Grant(AccessList.READ, ann)));
        List<Identity> granted = List.of(ann);
        List<Identity> other = List.of(new Identity("x509", "ann:x"));
        for (int i = 0; i < 2; i++) {
            assertThat(list.allows(granted, AccessList.READ)).isTrue();
            assertThat(list.allows(granted, AccessList.WRITE)).isFalse();
            assertThat(list.allows(other, AccessList.READ)).isFalse();
        }
    }

    @Test
    void repeatedCheckDoesNotVisitTheGrantsAgain() {
        int[] reads = new int[1];
        List<Identity> client = new AbstractList<>() {
            @Override
            public Identity get(int index) {
                reads[0]++;
                return new Identity("digest", "bob:x");
            }

            @Override
            public int size() {
                return 1;
            }
        };
        AccessList list =
                new AccessList(Collections.nCopies(1000, new Grant(AccessList.READ, new Identity("digest", "ann:x"))));
        for (int i = 0; i < 100; i++) {
            assertThat(list.allows(client, AccessList.READ)).isFalse();
        }
        assertThat(reads[0]).isLessThan(2000);
    }
}
