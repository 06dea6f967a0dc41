package io.fairlead.server.tls;

import io.fairlead.server.StartException;
import io.fairlead.server.common.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * A file that an option names.
 *
 * @param option the option's name without leading hyphens
 * @param path empty if the option is not set
 */
public record OptionFile(String option, String path) {
    /** Large enough for long revocation lists. A larger file is assumed to be the wrong one. */
    private static final int MAX_BYTES = 64 << 20;

    /** Whether there is a file. */
    public boolean isSet() {
        return !path.isEmpty();
    }

    /** @deprecated Use {@link #isSet()}. */
    @Deprecated
    public boolean isGiven() {
        return isSet();
    }

    /**
     * Reads the whole file.
     *
     * @throws StartException if it is unreadable, empty or too large
     */
    @Internal
    public byte[] read() {
        Path file = Path.of(path);
        if (Files.isDirectory(file)) {
            throw new StartException(this + " is a directory: specify a file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length == 0 || bytes.length > MAX_BYTES) {
                throw new StartException(
                        this + (bytes.length == 0 ? " is empty" : " is larger than " + MAX_BYTES + " bytes"));
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new StartException(this + ": no such file", e);
        } catch (AccessDeniedException e) {
            throw new StartException(
                    this + " is not readable by user " + System.getProperty("user.name") + ", which runs this member",
                    e);
        } catch (IOException e) {
            throw new StartException(this + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns a value that changes when the file is written, or replaced by another file or a link. */
    Object fingerprint() {
        try {
            BasicFileAttributes attributes = Files.readAttributes(Path.of(path), BasicFileAttributes.class);
            return attributes.lastModifiedTime() + " " + attributes.size() + " " + attributes.fileKey();
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public String toString() {
        return "--" + option + " " + path;
    }
}
