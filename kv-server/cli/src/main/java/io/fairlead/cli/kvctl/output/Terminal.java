package io.fairlead.cli.kvctl.output;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.ColorScheme;

/**
 * The standard streams of a command.
 *
 * @param in piped or typed input
 * @param out receives results
 * @param err receives errors and progress
 * @param isStdoutTty whether {@code out} is a terminal rather than a pipe or file
 * @param isStderrTty whether {@code err} is a terminal
 * @param hasColors whether colors may be used on a terminal
 */
public record Terminal(
        InputStream in, PrintStream out, PrintStream err, boolean isStdoutTty, boolean isStderrTty, boolean hasColors) {
    /**
     * Returns the standard streams of this process. The launcher script passes in which of them are terminals, because
     * Java cannot detect that.
     */
    public static Terminal ofProcess(Map<String, String> environment) {
        String ttyDescriptors = System.getProperty("kvctl.screens", "");
        return new Terminal(
                System.in,
                openPrintStream(FileDescriptor.out),
                openPrintStream(FileDescriptor.err),
                ttyDescriptors.contains("1"),
                ttyDescriptors.contains("2"),
                environment.getOrDefault("NO_COLOR", "").isEmpty()
                        && !environment.getOrDefault("TERM", "dumb").equals("dumb"));
    }

    /** Returns whether a person can answer a prompt. Redirected input belongs to a script, and must not be consumed. */
    public boolean isInteractive() {
        return isStderrTty
                && (!in.equals(System.in)
                        || System.getProperty("kvctl.screens", "").contains("0"));
    }

    private static PrintStream openPrintStream(FileDescriptor file) {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(file), 1 << 16), false, StandardCharsets.UTF_8);
    }

    /**
     * Prints a key or value and a newline. Pipes receive the raw bytes. On a terminal, control characters are escaped,
     * so that a stored value cannot manipulate the reader's terminal.
     */
    void println(ByteString bytes) {
        if (isStdoutTty) {
            out.println(Escapes.escapeForTerminal(bytes));
        } else {
            byte[] raw = bytes.toByteArray();
            out.write(raw, 0, raw.length);
            out.write('\n');
        }
    }

    /** Prints a line, and escapes control characters if the output is a terminal. */
    public void println(String text) {
        println(LosslessUtf8.encode(text));
    }

    /** Wraps text in ANSI color codes if colors are enabled. Does not escape the text. */
    public String colorize(Color color, String text) {
        return isStdoutTty && hasColors ? color.escapeCode + text + "\u001b[0m" : text;
    }

    /** Reads a line from standard input. The last line needs no newline. Returns null at the end of the input. */
    public @Nullable String readLine() {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            int next = in.read();
            for (; next >= 0 && next != '\n'; next = in.read()) {
                line.write(next);
            }
            return next < 0 && line.size() == 0 ? null : LosslessUtf8.decode(ByteString.copyFrom(line.toByteArray()));
        } catch (IOException e) {
            return null;
        }
    }

    /** Prints a warning or error to standard error. */
    public void warn(String text) {
        out.flush();
        err.println(isStderrTty ? Escapes.escapeForTerminal(LosslessUtf8.encode(text)) : text);
        err.flush();
    }

    /** Returns a writer on standard output, for help text. */
    public PrintWriter helpWriter() {
        return new PrintWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8), true);
    }

    /** Returns the color scheme for help text. */
    public ColorScheme colorScheme() {
        return Help.defaultColorScheme(isStdoutTty && hasColors ? Help.Ansi.ON : Help.Ansi.OFF);
    }

    /** Flushes standard output and standard error. */
    public void flush() {
        out.flush();
        err.flush();
    }

    /** The ANSI styles for terminal output. */
    public enum Color {
        /** Bold, for headings. */
        BOLD("\u001b[1m"),
        /** Green, for success. */
        GOOD("\u001b[32m"),
        /** Red, for errors and deletions. */
        BAD("\u001b[31m"),
        /** Yellow, for warnings. */
        WARNING("\u001b[33m"),
        /** Dim, for secondary information. */
        FAINT("\u001b[2m");

        private final String escapeCode;

        Color(String escapeCode) {
            this.escapeCode = escapeCode;
        }
    }
}
