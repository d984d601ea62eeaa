package reports;

import io.quorate.Quorate;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import java.nio.file.Path;
import java.time.Duration;

public class Reports {
    public static void main(String[] args) throws Exception {
        MemberOptions options = MemberOptions.load(Path.of(args[0]));
        EnsembleMember member = EnsembleMember.of(options).start();
        if (!member.awaitServing(Duration.ofMinutes(5))) {
            throw new IllegalStateException("No quorum: " + member.status());
        }
        Quorate quorate = Quorate.builder().sessionTimeout(Duration.ofSeconds(5)).open(member.backend());
        // On SIGTERM, another instance takes over at once. Close the client first, because it needs the member.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            quorate.close();
            member.close();
        }));

        quorate.startElection("reports", leadership -> {
            System.out.println("instance " + options.id() + " leads in term " + leadership.term());
            while (!leadership.shouldStop()) {
                long number = quorate.atomicLong("reports").addAndGet(1);
                System.out.println("instance " + options.id() + " writes report " + number);
                Thread.sleep(1000);
            }
        });

        // Quorate's threads do not keep the process alive.
        Thread.currentThread().join();
    }
}
