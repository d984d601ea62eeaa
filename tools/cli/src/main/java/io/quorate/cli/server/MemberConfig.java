package io.quorate.cli.server;

import io.quorate.cli.connect.Invocation;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.RemoteMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of a member, from a file and from the environment. */
final class MemberConfig {

    private static final String PREFIX = "QUORATE_MEMBER_";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The properties of a member. The variables QUORATE_MEMBER_* take precedence, or replace it.")
    private @Nullable Path file;

    boolean hasFile() {
        return file != null;
    }

    boolean isGiven(Map<String, String> environment) {
        return hasFile() || environment.keySet().stream().anyMatch(name -> name.startsWith(PREFIX));
    }

    /** Names the cluster, and returns its remote control. */
    RemoteMember connect(Invocation command) throws IOException {
        MemberOptions options = load(command.environment());
        command.announce(
                "cluster " + options.cluster() + " at " + String.join(",", new TreeMap<>(options.members()).values()));
        return RemoteMember.of(options);
    }

    MemberOptions load(Map<String, String> environment) throws IOException {
        if (!isGiven(environment)) {
            throw new IllegalArgumentException("give the settings of a member with --config or in " + PREFIX + "*");
        }
        Map<String, String> settings = new LinkedHashMap<>(environment);
        if (file != null) {
            settings.put(PREFIX + "CONFIG", file.toString());
        }
        return MemberOptions.from(settings);
    }
}
