package io.quorate.support.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs {@code pg_dump} and {@code psql} on a server's database. A failure throws with the program's output. */
public final class ClientPrograms {

    private ClientPrograms() {}

    /** Returns whether the programs are installed. The bundled server has none. */
    public static boolean areInstalled() {
        return Files.isExecutable(Path.of(Programs.postgres("pg_dump")));
    }

    /** Runs {@code pg_dump} as the superuser, with options such as {@code --schema-only}, and returns the script. */
    public static String dump(PostgresServer server, String... options) {
        return run("pg_dump", server, "postgres", options);
    }

    /** Runs a script with {@code psql} as a role, up to its first error, and returns the output. */
    public static String psql(PostgresServer server, String role, String script) {
        try {
            Path file = Files.writeString(Programs.newDirectory().resolve("script.sql"), script);
            return run("psql", server, role, "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", "--file=" + file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a query with {@code psql} in exactly the given environment. Returns nothing if {@code psql} fails. */
    public static Optional<String> query(String uri, Map<String, String> environment, String query) {
        List<String> command = new ArrayList<>(List.of("env", "-i"));
        environment.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of(Programs.postgres("psql"), "--no-password", "--tuples-only", "--command=" + query, uri));
        try {
            return Optional.of(Programs.run(command).strip());
        } catch (IllegalStateException e) {
            return Optional.empty();
        }
    }

    private static String run(String program, PostgresServer server, String role, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Programs.postgres(program),
                "--host=127.0.0.1",
                "--port=" + server.port(),
                "--username=" + role,
                "--dbname=" + PostgresServer.DATABASE));
        command.addAll(List.of(options));
        return Programs.run(command);
    }
}
