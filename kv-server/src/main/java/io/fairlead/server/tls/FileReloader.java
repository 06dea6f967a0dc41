package io.fairlead.server.tls;

import io.fairlead.server.StartException;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is loaded from files and reloaded when they change. If a reload fails, the previous value is kept.
 *
 * <p><b>Threads:</b> any that may block on the disk.
 */
final class FileReloader<T> {
    private static final Logger LOG = LoggerFactory.getLogger(FileReloader.class);

    private final List<OptionFile> files;
    private final Supplier<T> loader;
    private List<Object> fingerprints;
    private volatile T value;

    /**
     * Reads the files for the first time.
     *
     * @throws StartException if they cannot be used
     */
    FileReloader(List<OptionFile> files, Supplier<T> loader) {
        this.files = files.stream().filter(OptionFile::isSet).toList();
        this.loader = loader;
        this.fingerprints = currentFingerprints();
        this.value = loader.get();
    }

    private List<Object> currentFingerprints() {
        return files.stream().map(OptionFile::fingerprint).toList();
    }

    /** Returns the value that was loaded last. Does not block. */
    T cached() {
        return value;
    }

    /** Returns the current value, after reloading it if the files have changed. */
    synchronized T get() {
        List<Object> now = currentFingerprints();
        if (!now.equals(fingerprints)) {
            fingerprints = now; // Set before reading, so that a concurrent write is detected next time.
            try {
                value = loader.get();
                LOG.info("reloaded changed TLS files: {}", files);
            } catch (StartException e) {
                LOG.warn("cannot reload changed TLS files; the previous ones stay in use: {}", e.getMessage());
            }
        }
        return value;
    }
}
