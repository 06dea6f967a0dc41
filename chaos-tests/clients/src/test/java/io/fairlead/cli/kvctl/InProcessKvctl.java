package io.fairlead.cli.kvctl;

import io.fairlead.cli.kvctl.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs kvctl in this JVM. */
public final class InProcessKvctl {
    private InProcessKvctl() {}

    /** Returns the standard output, or throws the error output. The files replace the words {@code FILE}. */
    public static String run(Map<String, String> environment, String command, Path... files) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8),
                false,
                false,
                false);
        Iterator<Path> next = List.of(files).iterator();
        String[] arguments = Stream.of(command.split(" ", -1))
                .map(word -> word.equals("FILE") ? next.next().toString() : word)
                .toArray(String[]::new);
        if (Kvctl.run(terminal, environment, arguments) != 0) {
            throw new IllegalStateException(command + ": " + err.toString(StandardCharsets.UTF_8));
        }
        return out.toString(StandardCharsets.UTF_8).strip();
    }
}
