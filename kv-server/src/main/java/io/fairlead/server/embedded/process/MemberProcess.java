package io.fairlead.server.embedded.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process of one member, across restarts. Stopping or killing a member that is not running does nothing.
 *
 * <p><b>Threads:</b> any; calls block.
 */
public final class MemberProcess {
    private final Path logFile;
    private volatile @Nullable Process process;

    /** Creates a member that is not running yet. The output of all its processes is appended to {@code logFile}. */
    public MemberProcess(Path logFile) {
        this.logFile = logFile;
    }

    /** Returns a {@code java} command that is tuned for fast startup. The caller adds the main class. */
    public static List<String> javaCommand(String classPath) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", // Verification slows startup considerably.
                "-cp",
                classPath);
    }

    /**
     * Works like {@link #javaCommand}, with this JVM's class path. If {@code -Dshipped} names a distribution, its jars come
     * first, and its class archive saves most of the startup time.
     */
    public static List<String> javaCommandOfThisBuild() {
        String classPath = System.getProperty("java.class.path");
        String shipped = System.getProperty("shipped");
        if (shipped == null) {
            return javaCommand(classPath);
        }
        Path lib = Path.of(shipped, "lib").toAbsolutePath();
        List<String> files;
        try (Stream<Path> listed = Files.list(lib)) {
            files = listed.map(Path::toString).sorted().toList(); // The archive is valid only for this order.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(javaCommand(
                Stream.concat(files.stream().filter(file -> file.endsWith(".jar")), Stream.of(classPath))
                        .collect(Collectors.joining(File.pathSeparator))));
        command.add("-Djava.library.path=" + lib.resolve("native") + File.pathSeparator
                + lib.resolve("native/META-INF/native"));
        files.stream()
                .filter(file -> file.matches(".*/classes-[^/]*\\.jsa"))
                .forEach(archive -> command.add("-XX:SharedArchiveFile=" + archive));
        return command;
    }

    /** Starts a new process, and creates the log file's directory if necessary. */
    public void start(ProcessBuilder builder) throws IOException {
        Files.createDirectories(logFile.toAbsolutePath().resolveSibling(""));
        process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()))
                .start();
    }

    public Path logFile() {
        return logFile;
    }

    /** Returns the current or most recent process. */
    public Process process() {
        Process last = process;
        if (last == null) {
            throw new IllegalStateException("the member was never started: log=" + logFile);
        }
        return last;
    }

    /** Returns the ID of the current or most recent process, or 0 before the first start. */
    public long pid() {
        return process == null ? 0 : process().pid();
    }

    /** Returns whether the process is alive, even if it is paused. */
    public boolean isRunning() {
        return process != null && process().isAlive();
    }

    /** Kills the process with SIGKILL, and waits until it has exited. */
    public void kill() {
        if (isRunning()) {
            process().destroyForcibly().onExit().join();
        }
    }

    /** Stops the process with SIGTERM, and kills it if it has not exited within the timeout. */
    public void stop(Duration timeout) {
        if (isRunning()) {
            stopAll(List.of(process()), timeout);
        }
    }

    /** Stops processes concurrently with SIGTERM, and kills those that have not exited within the timeout. */
    public static void stopAll(List<Process> processes, Duration timeout) {
        processes.forEach(Process::destroy);
        for (Process each : processes) {
            each.onExit()
                    .completeOnTimeout(each, timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
            each.destroyForcibly().onExit().join();
        }
    }

    /** Suspends the process with SIGSTOP. Its connections stay open, but it does not respond. */
    public void pause() throws IOException, InterruptedException {
        sendSignal("STOP");
    }

    /** Resumes a suspended process with SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        sendSignal("CONT");
    }

    private void sendSignal(String signal) throws IOException, InterruptedException {
        // Not pid(): its 0 would signal this JVM's whole process group.
        long pid = process().pid();
        int code = new ProcessBuilder("kill", "-" + signal, Long.toString(pid))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
        if (code != 0) {
            throw new IOException("cannot send SIG" + signal + " to process " + pid + ": kill exited with " + code);
        }
    }
}
