package io.quorate.discovery;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.recipe.FileGate;
import io.quorate.recipe.LastGoodFile;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.kit.BackendText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the latest instances of a service in a file. A file that cannot be used is logged, and the balancer works
 * without it. Safe for use by many threads; writes run one at a time, and only the latest state is written. The
 * {@link FileGate} refuses file access once it is closed, and lets the balancer wait for an access in progress.
 */
final class ServiceFile {

    private static final Logger log = BackendText.logger(ServiceFile.class);

    /** How long closing waits for the executor to begin the last write. The user may have blocked or stopped it. */
    private static final Duration LAST_WRITE_WAIT = Duration.ofSeconds(1);

    private final LastGoodFile file;
    private final FileGate gate;
    private final String name;

    /** Separate from the serial executor of the balancer's listeners, so that a blocked listener delays no write. */
    private final Executor writer;

    private final AtomicReference<@Nullable ServiceSnapshot> unwritten = new AtomicReference<>();

    ServiceFile(Path path, String name, String backend, Executor executor, FileGate gate) {
        this.gate = gate;
        this.file = new LastGoodFile(path, "service", name, backend);
        this.name = name;
        this.writer = new SerialExecutor("the last good file of service '" + name + "'", executor);
    }

    /** Replaces the file soon, if the instances come from the backend. Does not block. */
    void keep(ServiceSnapshot snapshot) {
        if (snapshot.origin() == ServiceSnapshot.Origin.BACKEND && unwritten.getAndSet(snapshot) == null) {
            writer.execute(this::write);
        }
    }

    /** Closes the gate after the last write, or drops that write if it does not begin in time. Does not block. */
    void close(Timer timer) {
        if (unwritten.get() == null) {
            gate.close();
        } else {
            timer.set(LAST_WRITE_WAIT, gate::close);
            writer.execute(gate::close);
        }
    }

    private void write() {
        if (!gate.enter()) {
            return;
        }
        try {
            file.write(format(requireNonNull(unwritten.getAndSet(null))));
        } catch (IOException | RuntimeException e) {
            log.error(
                    "The instances of service '{}' were not written; a start without the backend would use older ones",
                    name,
                    e);
        } finally {
            gate.leave();
        }
    }

    /** Reads the file; empty if there is none that can be used. */
    Optional<ServiceSnapshot> read() {
        if (!gate.enter()) {
            return Optional.empty();
        }
        try {
            Optional<byte[]> content = file.read();
            return content.isEmpty() ? Optional.empty() : Optional.of(parse(content.get()));
        } catch (IOException | RuntimeException e) {
            log.error("The saved instances of service '{}' cannot be used: {}", name, e.toString());
            return Optional.empty();
        } finally {
            gate.leave();
        }
    }

    private static byte[] format(ServiceSnapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(snapshot.revision());
            for (Instance instance : snapshot.instances()) {
                out.writeLong(instance.registered());
                out.writeUTF(ServiceNote.of(instance).utf8());
            }
        }
        return bytes.toByteArray();
    }

    private ServiceSnapshot parse(byte[] content) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
        long revision = in.readLong();
        List<Instance> instances = new ArrayList<>();
        int invalid = 0;
        while (in.available() > 0) {
            long registered = in.readLong();
            try {
                instances.add(ServiceNote.read(Bytes.utf8(in.readUTF()), registered));
            } catch (IllegalArgumentException e) {
                // A later release may have written it.
                log.warn("Skipped a saved instance of service '{}': {}", name, e.getMessage());
                invalid++;
            }
        }
        return new ServiceSnapshot(revision, ServiceSnapshot.Origin.LAST_GOOD_FILE, instances, invalid);
    }
}
