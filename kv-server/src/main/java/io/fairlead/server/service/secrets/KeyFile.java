package io.fairlead.server.service.secrets;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file with the encryption keys. It can be replaced while the member runs. <b>Threads:</b> any. */
public final class KeyFile {
    /** For a member without a key file. */
    public static final KeyFile NONE = new KeyFile(null, new byte[0]);

    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);

    private final @Nullable Path path;
    private final byte[] salt;
    private String content = "";
    private String problem = "";
    private KeyRing keys = KeyRing.EMPTY;

    private KeyFile(@Nullable Path path, byte[] salt) {
        this.path = path;
        this.salt = salt.clone();
    }

    /**
     * Reads a key file for the first time.
     *
     * @throws IllegalArgumentException if it cannot be used; the message says why
     */
    public static KeyFile open(Path path, byte[] salt) {
        KeyFile file = new KeyFile(path, salt);
        file.load(path);
        return file;
    }

    /**
     * Returns the current keys, which are the same object until the file changes. If the file has become unusable, the
     * previous keys stay in use. This reads the file, so call it only when there is something to encrypt or decrypt, and
     * not on an event loop.
     */
    public synchronized KeyRing keys() {
        if (path == null) {
            return keys;
        }
        try {
            if (load(path)) {
                LOG.info("encryption keys reloaded: file={}", path);
            }
            problem = "";
        } catch (IllegalArgumentException e) {
            if (!problem.equals(e.getMessage())) {
                problem = String.valueOf(e.getMessage());
                LOG.warn(
                        "cannot reload the encryption keys; the previous ones stay in use: file={}: {}", path, problem);
            }
        }
        return keys;
    }

    /** Returns whether the keys have changed. */
    private synchronized boolean load(Path file) {
        String now = read(file);
        if (now.equals(content) && !keys.isEmpty()) {
            return false;
        }
        keys = KeyRing.parse(now, salt);
        content = now;
        return true;
    }

    private static String read(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException("it does not exist or is not a regular file");
        }
        try {
            return Files.readString(file);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("it is not UTF-8 text; key stores are not supported", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException("the server's user may not read it", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("it cannot be read: " + e.getMessage(), e);
        }
    }
}
