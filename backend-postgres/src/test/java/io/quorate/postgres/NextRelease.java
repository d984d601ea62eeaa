package io.quorate.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spi.Backend;
import io.quorate.spi.BackendProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Loads this package again with the script of a pretended next release. */
final class NextRelease extends ClassLoader {

    static final int VERSION = Schema.versionOf(Schema.script()) + 1;

    private final boolean migratesTables;

    /** The release adds a routine that each exchange calls with the client's rights, and optionally two columns. */
    NextRelease(boolean migratesTables) {
        super(NextRelease.class.getClassLoader());
        this.migratesTables = migratesTables;
    }

    String script() {
        String script = replace(Schema.script(), "(v_version constant int :=) \\d+", "$1 " + VERSION);
        script = replace(
                script,
                "(?s)create or replace procedure quorate.exchange\\(.*?\nbegin\n",
                "create function quorate.mended() returns int language sql as 'select 1';\n"
                        + "$0 perform quorate.mended();");
        if (migratesTables) {
            script = replace(script, "(v_tables_version constant int :=) \\d+", "$1 " + VERSION);
            script = replace(
                    script,
                    "-- Changes to the tables of version 1.*\n",
                    "$0 alter table quorate.sessions add added int; alter table quorate.entries add added int;");
        }
        return script;
    }

    private static String replace(String script, String pattern, String replacement) {
        String changed = script.replaceFirst(pattern, replacement);
        assertThat(changed.equals(script)).as("the script lacks %s", pattern).isFalse();
        return changed;
    }

    Backend backend(String uri) throws ReflectiveOperationException {
        return loadClass(PostgresBackendProvider.class.getName())
                .asSubclass(BackendProvider.class)
                .getConstructor()
                .newInstance()
                .create(URI.create(uri));
    }

    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        return Schema.SCRIPT.equals("/" + name)
                ? new ByteArrayInputStream(script().getBytes(StandardCharsets.UTF_8))
                : super.getResourceAsStream(name);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.quorate.postgres.") || findLoadedClass(name) != null) {
            return super.loadClass(name, resolve);
        }
        try (InputStream file = requireNonNull(getResourceAsStream(name.replace('.', '/') + ".class"))) {
            byte[] code = file.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
