package io.fairlead.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Passes backups through standard input and output, the only way into and out of a container without tar. */
public final class BackupStreams {
    /** The file name that stands for standard input or output. */
    public static final Path STANDARD = Path.of("-");

    private BackupStreams() {}

    /** Returns the file itself, or for {@code -} a temporary file with the input. */
    public static Path fileOrInput(Path file, InputStream in) throws IOException {
        return file.equals(STANDARD) ? receive(in, Path.of(System.getProperty("java.io.tmpdir"))) : file;
    }

    /** Writes the input to a new file that only its owner can read, and that is deleted when the process ends. */
    static Path receive(InputStream in, Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "input", ".part");
        file.toFile().deleteOnExit();
        try (OutputStream out = Files.newOutputStream(file)) {
            if (in.transferTo(out) == 0) {
                throw new IOException("the input is empty; docker and kubectl pass standard input only with -i");
            }
        }
        return file;
    }

    /** Wraps standard output so that a failed write throws. Closing the result has no effect. */
    public static OutputStream output(PrintStream out) throws IOException {
        List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
        for (String option : options.subList(options.lastIndexOf("-Xlog:disable") + 1, options.size())) {
            if (option.matches("-verbose.*|-XX:\\+PrintGC.*|-Xlog(:(?!async)[^:]*(?<!=off)(:(stdout)?(:.*)?)?)?")) {
                throw new IOException(
                        "the JVM option " + option
                                + " logs to standard output, which would corrupt the backup: log to standard error, as in -Xlog:gc:stderr");
            }
        }
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                if (out.checkError()) {
                    throw new IOException("cannot write to standard output");
                }
            }
        };
    }
}
