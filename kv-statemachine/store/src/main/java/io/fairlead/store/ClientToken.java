package io.fairlead.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The API token of a client. <b>Threads:</b> one at a time reloads it; any reads it. */
final class ClientToken {
    static final ClientToken NONE = new ClientToken(null, "");

    private static final Logger LOG = LoggerFactory.getLogger(ClientToken.class);
    private static final int MAX_BYTES = 4096;

    private final @Nullable Path file;
    private volatile String current;
    private boolean hasWarned;

    private ClientToken(@Nullable Path file, String current) {
        this.file = file;
        this.current = current;
    }

    static ClientToken of(String token) {
        return new ClientToken(null, parse(token, "the token"));
    }

    static ClientToken in(Path file) {
        return new ClientToken(file, read(file));
    }

    String current() {
        return current;
    }

    /** Reads the file again, and returns whether the token has changed. An unusable file changes nothing. */
    boolean reload() {
        if (file == null) {
            return false;
        }
        String previous = current;
        try {
            current = read(file);
            hasWarned = false;
        } catch (IllegalArgumentException e) {
            if (!hasWarned) {
                LOG.warn("the store keeps its previous token: {}", e.getMessage());
            }
            hasWarned = true;
        }
        return !current.equals(previous);
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return parse(new String(in.readNBytes(MAX_BYTES + 1), StandardCharsets.UTF_8), "the token in " + file);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the token file: " + e, e);
        }
    }

    private static String parse(String text, String what) {
        String token = text.replace("\uFEFF", "").strip();
        if (token.isEmpty() || token.length() > MAX_BYTES || !token.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw new IllegalArgumentException(what + " must be one line of 1 to " + MAX_BYTES + " ASCII characters");
        }
        return token;
    }
}
