package io.quorate.embedded.process;

import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.embedded.process.FaultInjection.Kind;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Upgrades the members of an ensemble one at a time while clients use it, and judges what the clients saw like
 * {@link Chaos}.
 *
 * <p>{@code Upgrade JARS [SEED]} begins with an earlier release, whose jars the first argument names. Some members
 * return to it, others are killed. In the end, one member returns again. That must work if both releases have the same
 * format. Otherwise the earlier release must refuse the files.
 */
final class Upgrade {

    private Upgrade() {}

    private static List<Kind> steps(boolean raisesFormat) {
        return List.of(
                Kind.UPGRADE_ONE,
                Kind.KILL_LEADER,
                Kind.UPGRADE_ONE,
                Kind.RETURN_ONE,
                Kind.KILL_ANY,
                Kind.UPGRADE_ONE,
                Kind.CHANGE_MEMBERS,
                Kind.UPGRADE_ONE,
                raisesFormat ? Kind.RETURN_TOO_LATE : Kind.RETURN_AFTER_UPGRADE,
                Kind.KILL_LEADER);
    }

    /** Returns the newest format that the release in a class path knows. */
    private static int formatOf(String jars) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String jar : jars.split(File.pathSeparator, -1)) {
            urls.add(Path.of(jar).toUri().toURL());
        }
        try (URLClassLoader release =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            return release.loadClass(ZabConfig.class.getName())
                    .getField("NEWEST_FORMAT")
                    .getInt(null);
        }
    }

    public static void main(String[] arguments) throws Exception {
        long seed = arguments.length > 1 ? Long.parseLong(arguments[1]) : new Random().nextLong();
        Path directory = Files.createTempDirectory("quorate-upgrade");
        System.out.println("seed " + seed + ", files in " + directory);
        List<Kind> steps = steps(formatOf(arguments[0]) < ZabConfig.NEWEST_FORMAT);
        Round.Result result =
                Round.run(directory, new Round.Plan(3, seed, Long.MAX_VALUE / 2, steps, steps.size(), arguments[0]));
        result.faults().forEach((fault, count) -> System.out.printf("%8d  %s%n", count, fault));
        result.violations().forEach(System.out::println);
        System.out.println("operations=" + result.operations() + " violations="
                + result.violations().size());
        System.exit(result.violations().isEmpty() ? 0 : 1);
    }
}
