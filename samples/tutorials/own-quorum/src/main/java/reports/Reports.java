package reports;

import io.quorate.Quorate;
import java.time.Duration;

public class Reports {
    public static void main(String[] args) throws Exception {
        String id = args[0];
        Quorate quorate =
                Quorate.builder().sessionTimeout(Duration.ofSeconds(5)).open("member:" + id + ".properties");
        // On SIGTERM, another instance takes over at once.
        Runtime.getRuntime().addShutdownHook(new Thread(quorate::close));

        quorate.startElection("reports", leadership -> {
            System.out.println("instance " + id + " leads in term " + leadership.term());
            while (!leadership.shouldStop()) {
                long number = quorate.atomicLong("reports").addAndGet(1);
                System.out.println("instance " + id + " writes report " + number);
                Thread.sleep(1000);
            }
        });

        // Quorate's threads do not keep the process alive.
        Thread.currentThread().join();
    }
}
