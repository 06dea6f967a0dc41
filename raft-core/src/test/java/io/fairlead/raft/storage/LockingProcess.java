package io.fairlead.raft.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * A process that tries to lock a data directory, prints the result, and holds the lock until its standard input is
 * closed.
 */
final class LockingProcess {
    private LockingProcess() {}

    /** Starts the process, which prints "locked" or "refused" to its standard output. */
    static Process start(Path directory) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        String.join(System.getProperty("path.separator"), "target/classes", "target/test-classes"),
                        LockingProcess.class.getName(),
                        directory.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    public static void main(String[] arguments) throws Exception {
        AutoCloseable lock;
        try {
            lock = new NioDisk(Path.of(arguments[0])).lock("LOCK");
        } catch (IOException e) {
            System.out.println("refused");
            return;
        }
        System.out.println("locked");
        System.in.transferTo(OutputStream.nullOutputStream());
        lock.close();
    }
}
