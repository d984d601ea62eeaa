package io.quorate.barrier;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the part of an owner name that survives a restart.
 *
 * <p>The default names are {@code pid-71}, and {@code shop@host:71} in Spring and on the command line. Any other name
 * is returned unchanged. Living processes may have equal results, so the caller must let them show that they are alive.
 */
final class OwnerNames {

    private static final Pattern PROCESS = Pattern.compile("pid-\\d+");
    private static final Pattern PROCESS_ON_HOST = Pattern.compile("(?<application>.*@)[^@]*:\\d+");

    private OwnerNames() {}

    /** Returns the part that is the same after a restart on any host, such as in a new container. */
    static String withoutHostAndProcess(String ownerName) {
        if (PROCESS.matcher(ownerName).matches()) {
            return "pid-";
        }
        Matcher name = PROCESS_ON_HOST.matcher(ownerName);
        return name.matches() ? name.group("application") : ownerName;
    }
}
