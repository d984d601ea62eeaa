package io.quorate.embedded.process;

import io.quorate.embedded.process.FaultInjection.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * Upgrades the members of an ensemble one at a time while clients use it, and judges what the clients saw like
 * {@link Chaos}.
 *
 * <p>{@code Upgrade JARS [SEED]} begins with an earlier release, whose jars the first argument names. Some members
 * return to it, others are killed. In the end, all of them use the present format, and the earlier release refuses
 * their files.
 */
final class Upgrade {

    private static final List<Kind> STEPS = List.of(
            Kind.UPGRADE_ONE,
            Kind.KILL_LEADER,
            Kind.UPGRADE_ONE,
            Kind.RETURN_ONE,
            Kind.KILL_ANY,
            Kind.UPGRADE_ONE,
            Kind.CHANGE_MEMBERS,
            Kind.UPGRADE_ONE,
            Kind.RETURN_TOO_LATE,
            Kind.KILL_LEADER);

    private Upgrade() {}

    public static void main(String[] arguments) throws Exception {
        long seed = arguments.length > 1 ? Long.parseLong(arguments[1]) : new Random().nextLong();
        Path directory = Files.createTempDirectory("quorate-upgrade");
        System.out.println("seed " + seed + ", files in " + directory);
        Round.Result result =
                Round.run(directory, new Round.Plan(3, seed, Long.MAX_VALUE / 2, STEPS, STEPS.size(), arguments[0]));
        result.faults().forEach((fault, count) -> System.out.printf("%8d  %s%n", count, fault));
        result.violations().forEach(System.out::println);
        System.out.println("operations=" + result.operations() + " violations="
                + result.violations().size());
        System.exit(result.violations().isEmpty() ? 0 : 1);
    }
}
