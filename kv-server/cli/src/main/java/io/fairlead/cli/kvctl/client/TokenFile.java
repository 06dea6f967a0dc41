package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** An API token that is read for each request, so that it can be rotated. <b>Threads:</b> any. */
public final class TokenFile {
    private static final int MAX_BYTES = 4096;

    private final Path file;
    private volatile String last;

    /** Reads the file, and names {@code option} if it cannot be used. */
    public TokenFile(String option, Path file) {
        this.file = file;
        try {
            last = read(file);
        } catch (IOException e) {
            throw new CommandException(
                    CommandException.BAD_OPTION, "invalid " + option + ": " + FileErrors.describe(e));
        }
    }

    /** Returns the token in the file, or the previous one while the file cannot be used. */
    public String current() {
        try {
            last = read(file);
        } catch (IOException e) {
            // The file may be in the middle of its replacement.
        }
        return last;
    }

    private static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String token = new String(in.readNBytes(MAX_BYTES + 1), StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .strip();
            if (token.length() > MAX_BYTES || !token.matches("[!-~]+")) {
                throw new IOException(file + " must have only the token, as one line of printable ASCII");
            }
            return token;
        }
    }
}
