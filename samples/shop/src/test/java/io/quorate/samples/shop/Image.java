package io.quorate.samples.shop;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Stands in for a container image: a root directory, to which {@code run-in-root} adds this machine's programs. */
final class Image {

    final Path root;
    final Map<String, String> environment = new HashMap<>();
    List<String> entryPoint = List.of();
    List<String> arguments = List.of();
    List<String> userAndGroup = List.of("0", "0");

    private final Shell shell;

    /** Creates an image with a shell and Java. */
    Image(Shell shell) {
        this.shell = shell;
        this.root = Path.of(shell.run("""
                cd "$(mktemp -d -p "$PWD" image-XXXX)"
                chmod 755 .
                mkdir etc opt run
                mkdir -m 1777 tmp
                ln -s usr/{bin,sbin,lib,lib64} .
                ln -s /dns/hosts etc
                echo 'hosts: files' >etc/nsswitch.conf
                find /etc -maxdepth 1 -name 'java*' -exec cp -a {} etc ';'
                pwd"""));
        environment.put("PATH", "/opt:" + System.getProperty("java.home") + "/bin:/usr/bin");
        environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx256m");
    }

    Image withKubectl() {
        shell.run("cp \"$QUORATE_TEST_KUBERNETES/kubectl\" \"$1/opt\"", root);
        return this;
    }

    /** Adds the class path of this test, and makes a class the entry point. */
    Image withApplication(Class<?> main) {
        Object[] entries = Stream.of(System.getProperty("java.class.path").split(":", -1))
                .filter(entry -> !entry.isEmpty() && !entry.contains("fabric8") && Files.exists(Path.of(entry)))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .toArray();
        new Shell(root).run("cp -R --parents \"$@\" opt; chmod -R a+rX opt", entries);
        String classPath = Stream.of(entries).map(entry -> "/opt" + entry).collect(Collectors.joining(":"));
        entryPoint = List.of("java", "-cp", classPath, main.getName());
        return this;
    }

    /** Follows the Dockerfile of the archive. */
    Image withDockerfile() {
        shell.run("grep '^[^#]' archive/Dockerfile")
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> follow(words[0], words[1]));
        return this;
    }

    private void follow(String instruction, String rest) {
        switch (instruction) {
            case "FROM", "EXPOSE" -> {}
            case "COPY" -> shell.run("cd archive; to=$1${2##* }; mkdir -p \"$to\"; cp -p ${2% *} \"$to\"", root, rest);
            case "RUN" -> shell.run("run-in-root \"$1\" rw build -- sh -c \"$2\"", root, rest);
            case "ENV" -> {
                String[] pair = rest.replace("\"", "").split("=", 2);
                environment.put(pair[0], pair[1].replace("$" + pair[0], environment.getOrDefault(pair[0], "")));
            }
            case "USER" -> userAndGroup = List.of(rest.split(":", 2));
            case "ENTRYPOINT" ->
                entryPoint = KubernetesApi.strings(JsonMapper.shared().readTree(rest));
            case "CMD" -> arguments = KubernetesApi.strings(JsonMapper.shared().readTree(rest));
            default -> throw new IllegalArgumentException("this stand-in does not know " + instruction);
        }
    }
}
