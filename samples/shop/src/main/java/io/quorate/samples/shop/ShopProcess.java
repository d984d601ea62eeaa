package io.quorate.samples.shop;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A process with one instance of the shop. */
final class ShopProcess implements Closeable {

    private static final long END_LIMIT_SECONDS = 60;

    private final int port;
    private final Process process;
    private final Consumer<String> output;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    private ShopProcess(int port, Process process, Consumer<String> output) {
        this.port = port;
        this.process = process;
        this.output = output;
    }

    /**
     * Starts an instance, and does not wait until it is ready.
     *
     * @param output receives the lines that the instance prints
     */
    static ShopProcess start(int port, List<String> properties, Consumer<String> output) throws IOException {
        String java = ProcessHandle.current().info().command().orElse("java");
        List<String> command = new ArrayList<>(List.of(
                java,
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                ManagementFactory.getRuntimeMXBean().getClassPath(),
                ShopApplication.class.getName(),
                "--server.port=" + port));
        command.addAll(properties);
        ShopProcess started = new ShopProcess(
                port, new ProcessBuilder(command).redirectErrorStream(true).start(), output);
        Thread reader = new Thread(started::read, "shop-" + port);
        reader.setDaemon(true);
        reader.start();
        return started;
    }

    private void read() {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.accept(port + "  " + line);
                if (line.equals(ShopApplication.OPEN)) {
                    ready.complete(null);
                }
            }
        } catch (IOException e) {
            ready.completeExceptionally(e);
        }
        ready.completeExceptionally(new IOException("the instance on port " + port + " has ended"));
    }

    /** Waits until the instance answers requests. */
    void awaitReady() throws IOException, InterruptedException {
        try {
            ready.get();
        } catch (ExecutionException e) {
            throw new IOException("an instance did not start; its last lines say why", e.getCause());
        }
    }

    /** Returns the address of a page. */
    URI uri(String path) {
        return URI.create("http://localhost:" + port + path);
    }

    /** Asks the process to end, as {@code kill} and most platforms do: with SIGTERM. */
    void terminate() {
        // Unlike process.destroy(), this leaves the output of the process open.
        process.toHandle().destroy();
    }

    /** Waits until the process has ended. */
    boolean awaitEnd() throws InterruptedException {
        return process.waitFor(END_LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        terminate();
        try {
            if (!awaitEnd()) {
                throw new IOException("the instance on port " + port + " did not end, and was killed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}
