package io.quorate.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.certmanager.api.model.v1.CertificateSpec;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.quorate.support.CertificateAuthority;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs the pods of a manifest as processes, and plays DNS and cert-manager for them. Each start has a new loopback
 * address. Only root can give the pods the user and the group of the manifest; otherwise they keep those of the test.
 */
final class Kubelet {

    /** One run of a pod. */
    record Pod(int ordinal, String address, Process process, Path log) {

        String output() throws IOException {
            return Files.readString(log, StandardCharsets.ISO_8859_1);
        }
    }

    private final Manifest manifest;
    private final Path root;
    private final boolean isRoot;
    private final CertificateAuthority authority;
    private final List<String> image = new ArrayList<>();
    private final Map<Integer, String> hosts = new TreeMap<>();
    final List<Pod> started = new ArrayList<>();

    Kubelet(Manifest manifest, Path root) throws IOException, InterruptedException {
        this.manifest = manifest;
        this.root = root;
        this.isRoot = Files.getAttribute(root, "unix:uid").equals(0);
        this.authority = new CertificateAuthority(root.resolve("authority"));
        shell("chmod 755 . && mkdir image tls && cd tls && ln -s ..data/tls.crt ..data/tls.key ..data/ca.crt .");
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && !entry.contains("fabric8") && Files.exists(Path.of(entry))) {
                Path copy = root.resolve(
                        "image/" + image.size() + "-" + Path.of(entry).getFileName());
                shell("cp -R \"$1\" \"$2\"", Path.of(entry).toAbsolutePath(), copy);
                image.add(copy.toString());
            }
        }
        shell("chmod -R a+rX image tls");
        renewCertificate();
        writeHosts();
    }

    /** Runs a script in the directory of the cluster, and returns its output. */
    String shell(String script, Object... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        Process process = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", script, output).isZero();
        return output;
    }

    private Object group() throws IOException {
        return isRoot ? manifest.pod().getSecurityContext().getFsGroup() : Files.getAttribute(root, "unix:gid");
    }

    /** Issues a certificate, and swaps the link to it as the kubelet does. */
    void renewCertificate() throws IOException, InterruptedException {
        CertificateSpec spec = manifest.certificateIn(manifest.secret().getSecretName());
        Duration life = spec.getDuration().getDuration();
        Path issued = authority.issue(
                spec.getDnsNames().get(0),
                CertificateAuthority.MEMBER,
                life.toDays(),
                CertificateAuthority.KeyFormat.PKCS1);
        shell(
                "cd tls && mv \"$1\" $2 && chmod 755 $2 && chgrp $3 $2/* && chmod $4 $2/*"
                        + " && ln -s $2 ..new && mv -T ..new ..data",
                issued,
                issued.getFileName(),
                group(),
                Integer.toOctalString(manifest.secret().getDefaultMode()));
    }

    String certificate() throws IOException {
        return Files.readString(root.resolve("tls/tls.crt"));
    }

    void loseVolume(int ordinal) throws IOException, InterruptedException {
        shell("rm -r data-$1", ordinal);
    }

    /** Starts a pod. Its name does not resolve before {@link #publish}. */
    Pod start(int ordinal, Map<String, String> overrides) throws IOException, InterruptedException {
        hosts.remove(ordinal);
        writeHosts();
        Path data = root.resolve("data-" + ordinal);
        Path temporary = root.resolve("tmp-" + started.size());
        shell(
                "mkdir -p \"$2/lost+found\" \"$3\" && chgrp -R $1 \"$2\" \"$3\" && chmod -R ug+rwX"
                        + " \"$2\" \"$3\" && find \"$2\" -type d -exec chmod g+s {} +",
                group(),
                data,
                temporary);
        String address = "127.1." + ProcessHandle.current().pid() % 256 + "." + (started.size() + 1);
        Path log = root.resolve(started.size() + "-" + name(ordinal) + ".log");
        ProcessBuilder process = new ProcessBuilder(command(temporary))
                .directory(temporary.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = process.environment();
        environment.keySet().retainAll(List.of("PATH"));
        Map<String, Path> volumes = Map.of("data", data, "tls", root.resolve("tls"), "tmp", temporary);
        manifest.container()
                .getEnv()
                .forEach(variable -> environment.put(variable.getName(), mounted(variable.getValue(), volumes)));
        environment.putAll(
                Map.of("HOSTNAME", name(ordinal), "SERVER_ADDRESS", address, "MANAGEMENT_SERVER_ADDRESS", address));
        environment.putAll(overrides);
        Pod pod = new Pod(ordinal, address, process.start(), log);
        started.add(pod);
        return pod;
    }

    private String mounted(String value, Map<String, Path> volumes) {
        return manifest.container().getVolumeMounts().stream()
                .filter(mount -> value.startsWith(mount.getMountPath()))
                .map(mount -> volumes.get(mount.getName())
                        + value.substring(mount.getMountPath().length()))
                .findFirst()
                .orElse(value);
    }

    private List<String> command(Path temporary) {
        PodSecurityContext user = manifest.pod().getSecurityContext();
        List<String> command = new ArrayList<>();
        if (isRoot) {
            command.addAll(List.of(
                    "setpriv",
                    "--reuid=" + user.getRunAsUser(),
                    "--regid=" + user.getRunAsGroup(),
                    "--groups=" + user.getFsGroup()));
        }
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-Djdk.net.hosts.file=" + root.resolve("hosts"),
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                String.join(File.pathSeparator, image),
                ShopApplication.class.getName()));
        return command;
    }

    private String name(int ordinal) {
        return manifest.set().getMetadata().getName() + "-" + ordinal;
    }

    void publish(Pod pod) throws IOException {
        hosts.put(
                pod.ordinal(),
                pod.address() + " " + name(pod.ordinal()) + "."
                        + manifest.set().getSpec().getServiceName());
        writeHosts();
    }

    private void writeHosts() throws IOException {
        Path next = Files.writeString(
                root.resolve("hosts.new"), "127.0.0.1 localhost\n" + String.join("\n", hosts.values()));
        Files.move(next, root.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    void killAll() {
        started.forEach(pod -> pod.process().destroyForcibly().onExit().join());
    }
}
