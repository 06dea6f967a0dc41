package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs the image under bubblewrap: as process 1, without capabilities, and with a read-only root. */
final class Container {
    final Map<String, String> environment;
    final ContainerNetwork.Host host;
    String user;
    String groups = "0";
    List<String> command;
    private final Image image;
    private final Path directory;
    private final List<String> options = new ArrayList<>();
    private @Nullable Process process;

    Container(Image image, ContainerNetwork network, String name) throws Exception {
        this.image = image;
        environment = new TreeMap<>(image.environment);
        user = image.user;
        command = image.entrypoint;
        host = network.connect(name);
        directory = Files.createDirectory(network.directory.resolve(host.address()));
        Files.createFile(directory.resolve("log"));
        String hostname = name.replaceFirst("\\..*", "");
        options.addAll(List.of("--hostname", hostname));
        mount(network.directory.resolve("resolv.conf"), "/etc/resolv.conf", true);
        mount(
                Files.writeString(
                        directory.resolve("hosts"),
                        "127.0.0.1 localhost\n%s %s.cluster.local %s\n".formatted(host.address(), name, hostname)),
                "/etc/hosts",
                true);
        network.containers.add(this);
    }

    /** Mounts a file or directory. A missing one is created as an empty volume. */
    void mount(Path source, String target, boolean isReadOnly) throws Exception {
        if (!Files.exists(source)) {
            Commands.run("mkdir -p -m 1777", source);
        }
        Commands.run(Files.isDirectory(source) ? "mkdir -p" : "touch", image.root + target);
        options.addAll(List.of(isReadOnly ? "--ro-bind" : "--bind", source.toString(), target));
    }

    void mountEmpty(String target) throws Exception {
        mount(directory.resolve("empty" + target), target, false);
    }

    /** Prepares a process with the container's network, user, volumes and environment. */
    ProcessBuilder prepare(List<String> program) {
        List<String> line = Commands.words(
                "nsenter -n -t " + host.holder().pid() + " setpriv --no-new-privs --groups " + groups + " --reuid "
                        + user.replace(":", " --regid ")
                        + " bwrap --unshare-pid --as-pid-1 --unshare-uts --clearenv --chdir / --ro-bind",
                image.root,
                "/",
                "--proc",
                "/proc",
                "--dev",
                "/dev");
        line.addAll(options);
        environment.forEach((name, value) -> line.addAll(List.of("--setenv", name, value)));
        line.addAll(program);
        return new ProcessBuilder(line);
    }

    String exec(String line) throws Exception {
        return Commands.attempt(prepare(Commands.words(line))).successful();
    }

    void execTo(String line, Path output) throws Exception {
        Commands.attempt(prepare(Commands.words(line)).redirectOutput(output.toFile()))
                .successful();
    }

    Commands.Result execFrom(String line, Path input) throws Exception {
        return Commands.attempt(prepare(Commands.words(line)).redirectInput(input.toFile()));
    }

    void start() throws IOException {
        process = prepare(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    /** Waits until the probe succeeds. Fails at once if the container exits. */
    void awaitProbe(Callable<ProcessBuilder> probe) {
        awaitProbe("ready to serve", probe);
    }

    void awaitProbe(String logText, Callable<ProcessBuilder> probe) {
        Commands.until("the probe of " + host.address(), () -> {
            assertThat(Objects.requireNonNull(process).isAlive()).as(log()).isTrue();
            return log().contains(logText) && Commands.attempt(probe.call()).status() == 0;
        });
    }

    void stop() throws Exception {
        Process running = Objects.requireNonNull(process);
        running.children().forEach(ProcessHandle::destroy);
        assertThat(running.waitFor()).as(log()).isZero();
    }

    /** Kills the container and removes its address. */
    void kill() {
        if (process != null) {
            while (process.isAlive()) { // The child may not have started yet.
                process.children().forEach(ProcessHandle::destroyForcibly);
            }
        }
        host.holder().destroy();
    }

    String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }
}
