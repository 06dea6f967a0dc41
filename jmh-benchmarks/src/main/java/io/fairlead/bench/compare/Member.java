package io.fairlead.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A server process that the benchmark has started. */
final class Member {
    private final List<String> command;
    private final Map<String, String> environment;
    private final Path directory;
    private final InetSocketAddress clientAddress;
    private Process process;

    /**
     * Starts a server.
     *
     * @param directory the working directory, which also receives the output
     * @param clientAddress the address for client connections
     */
    Member(List<String> command, Map<String, String> environment, Path directory, InetSocketAddress clientAddress)
            throws IOException {
        this.command = List.copyOf(command);
        this.environment = Map.copyOf(environment);
        this.directory = directory;
        this.clientAddress = clientAddress;
        this.process = launchProcess();
    }

    private Process launchProcess() throws IOException {
        Files.createDirectories(directory);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output.log").toFile()));
        builder.environment().putAll(environment);
        Process started = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly, "stop-" + started.pid()));
        return started;
    }

    InetSocketAddress clientAddress() {
        return clientAddress;
    }

    long pid() {
        return process.pid();
    }

    boolean isRunning() {
        return process.isAlive();
    }

    /** Repeats a request until it succeeds. */
    void retryRequestUntilSuccess(BlockingHttp.Request request) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        while (BlockingHttp.sendAndGetStatus(clientAddress, request) != 200) {
            if (!isRunning() || System.nanoTime() - deadline > 0) {
                throw new IOException("a member does not serve " + request.path() + "; see " + logFile());
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /** Returns the garbage collection log file of a Fairlead member. */
    Path gcLogFile() {
        return directory.resolve("gc.log");
    }

    /** Returns the file that receives the process's output. */
    Path logFile() {
        return directory.resolve("output.log");
    }

    /** Kills the process with SIGKILL, to simulate a crash. */
    void kill() {
        process.destroyForcibly();
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Restarts the process after it was killed or stopped. */
    void restart() throws IOException {
        process = launchProcess();
    }

    /** Stops the process with SIGTERM, or with SIGKILL after 10 seconds. */
    void stop() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) {
            kill();
        }
    }
}
