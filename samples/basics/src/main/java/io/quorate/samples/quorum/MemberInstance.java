package io.quorate.samples.quorum;

import io.quorate.Quorate;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.lease.LockLease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** One of three or five instances of an application that form their own quorum. */
public final class MemberInstance {

    public static void main(String[] args) throws IOException, InterruptedException {
        MemberOptions config = MemberOptions.load(Path.of(args.length == 0 ? "quorate.properties" : args[0]));
        try (EnsembleMember member = EnsembleMember.of(config).start()) {
            if (!member.awaitServing(Duration.ofMinutes(10))) {
                throw new IllegalStateException("no quorum: " + member.status());
            }
            // After this time, the locks of a killed instance are free again.
            Quorate.Builder builder = Quorate.builder().sessionTimeout(Duration.ofSeconds(5));
            try (Quorate quorate = builder.open(member.backend());
                    LockLease lease = quorate.lock("report").acquire()) {
                System.out.println("Writes the report under token " + lease.token());
            }
        }
    }
}
