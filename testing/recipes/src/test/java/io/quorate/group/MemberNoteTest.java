package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The value of a member's ticket. */
final class MemberNoteTest {

    @Test
    void fieldsOfANewerReleaseAreIgnored() {
        Bytes note = Bytes.utf8("ana\tzone=north\ndata\twith\nbreaks");

        GroupMember member = MemberNote.read(new Entry(Key.of("/ticket"), note, 1, 1, null, Instant.EPOCH));

        assertThat(member.owner()).isEqualTo("ana");
        assertThat(member.data().utf8()).isEqualTo("data\twith\nbreaks");
    }
}
