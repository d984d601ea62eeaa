package io.quorate.samples.breaker;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.samples.support.JavaProcess;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An instance of the shop in a JVM of its own, which reads its commands from its standard input. */
final class ForkedShop implements Shop {

    private final String name;
    private final Process process;
    private final BufferedWriter commands;
    private final BufferedReader answers;

    private ForkedShop(String name, Process process) {
        this.name = name;
        this.process = process;
        this.commands = new BufferedWriter(new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8));
        this.answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Starts a JVM with the class path of this one, and does not wait until it is ready. */
    static ForkedShop start(String name, String uri, URI service) throws IOException {
        Process process = JavaProcess.builder(List.of(ShopInstance.class.getName(), name, uri, service.toString()))
                .redirectError(Redirect.INHERIT)
                .start();
        return new ForkedShop(name, process);
    }

    /** Waits until it has opened its client. */
    void awaitReady() throws IOException {
        String first = answer();
        if (!first.equals(ShopInstance.READY)) {
            throw new IOException(name + " said '" + first + "' instead of '" + ShopInstance.READY + "'");
        }
    }

    @Override
    public String place() {
        return "is process " + process.pid();
    }

    @Override
    public String pay() throws IOException {
        return ask(ShopInstance.PAY);
    }

    @Override
    public CircuitBreaker.State state() throws IOException {
        return CircuitBreaker.State.valueOf(ask(ShopInstance.STATE));
    }

    @Override
    public void close() throws IOException {
        JavaProcess.end(process, name);
    }

    private String ask(String command) throws IOException {
        commands.write(command);
        commands.newLine();
        commands.flush();
        return answer();
    }

    private String answer() throws IOException {
        String line = answers.readLine();
        if (line == null) {
            throw new IOException(
                    "the process of " + name + " has ended; what it printed to the error output says why");
        }
        return line;
    }
}
