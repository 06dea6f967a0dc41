package io.fairlead.bench.compare;

import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A server process that the benchmark has started. */
final class Member {
    private final ProcessBuilder builder;
    private final Path directory;
    private final InetSocketAddress clientAddress;
    private final MemberProcess process;

    /**
     * Starts a server.
     *
     * @param directory the working directory, which also receives the output
     * @param clientAddress the address for client connections
     */
    Member(List<String> command, Map<String, String> environment, Path directory, InetSocketAddress clientAddress)
            throws IOException {
        this.builder = new ProcessBuilder(List.copyOf(command)).directory(directory.toFile());
        this.directory = directory;
        this.clientAddress = clientAddress;
        this.process = new MemberProcess(directory.resolve("output.log"));
        builder.environment().putAll(environment);
        process.start(builder);
        Runtime.getRuntime().addShutdownHook(new Thread(process::kill, "stop-" + process.pid()));
    }

    InetSocketAddress clientAddress() {
        return clientAddress;
    }

    long pid() {
        return process.pid();
    }

    boolean isRunning() {
        return process.isRunning();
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
        return process.logFile();
    }

    /** Kills the process with SIGKILL, to simulate a crash. */
    void kill() {
        process.kill();
    }

    /** Restarts the process after it was killed. */
    void restart() throws IOException {
        process.start(builder);
    }
}
