package io.quorate.samples.quorum;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Backends;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** One process of {@link ThreeProcesses}. It passes the commands of its input to the {@link Application}. */
final class Instance {

    /** The line that follows each command. */
    static final String DONE = "is done";

    private Instance() {}

    /** Takes a name, the backend's URI, a namespace and the service's URI. Ends with its input or its parent. */
    public static void main(String[] args) throws IOException, InterruptedException {
        System.out.println("is process " + ProcessHandle.current().pid());
        Quorate.Builder builder = Quorate.builder()
                .ownerName(args[0])
                .namespace(Key.of(args[2]))
                // A killed process keeps its lock and its leadership for this long.
                .sessionTimeout(Duration.ofSeconds(4));
        try (Backend backend = Backends.create(args[1]);
                Quorate quorate = builder.open(backend);
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            if (ordersWrites(quorate, args[0])) {
                System.out.println("orders the writes of the quorum");
            }
            Application application = Application.start(quorate, URI.create(args[3]));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                run(application, line.split(" ", -1));
                System.out.println(DONE);
            }
        }
    }

    private static boolean ordersWrites(Quorate quorate, String name) throws InterruptedException {
        return quorate.admin().describe().members().stream()
                .anyMatch(member -> member.name().equals(name) && member.role() == BackendView.Role.LEADER);
    }

    private static void run(Application application, String[] command) throws InterruptedException {
        switch (command[0]) {
            case "join-election" -> application.joinElection();
            case "count" -> application.count();
            case "write-too-late" -> application.writeTooLate();
            case "hold-lock" -> application.holdLock();
            case "publish-goal" -> application.publishGoal(command[1]);
            case "call-service" -> application.callService();
            case "await-recovery" -> application.awaitRecovery();
            case "stop" -> application.stop();
            default -> throw new IllegalArgumentException("unknown command: " + command[0]);
        }
    }
}
