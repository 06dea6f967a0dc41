package io.fairlead.client;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the view in one file, so that an application can start while the cluster is down. A failure here is logged, and
 * never fails the application.
 *
 * <p><b>Threads:</b> any; the file is written on its worker, or by {@link #close}.
 */
final class DiskCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadClient.class);
    private static final Duration KEEP_UNUSED = Duration.ofDays(30);

    /** Limits the writes while instances come and go. */
    private static final long SAVE_INTERVAL_MILLIS = 1_000;

    private final PrivateFile file;
    private final Map<Key, Long> usedMillis;
    private final View view;
    private final Secrets secrets;
    private final Credentials credentials;
    private final Worker worker = new Worker("cache");
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile boolean isDirty;
    private boolean hasWarned;

    DiskCache(PrivateFile file, CacheContent loaded, View view, Secrets secrets, Credentials credentials) {
        this.file = file;
        this.usedMillis = loaded.usedMillis();
        this.view = view;
        this.secrets = secrets;
        this.credentials = credentials;
    }

    static CacheContent load(PrivateFile file) {
        try {
            return CacheContent.parse(file.read());
        } catch (NoSuchFileException e) {
            return CacheContent.EMPTY;
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("ignoring the cache file {}: {}", file.path(), e.getMessage());
            return CacheContent.EMPTY;
        }
    }

    void onChange() {
        isDirty = true;
        if (!isScheduled.getAndSet(true)) {
            worker.execute(this::saveWhileDirty);
        }
    }

    private void saveWhileDirty() {
        isScheduled.set(false);
        if (isDirty && !isScheduled.getAndSet(true)) {
            save();
            var unused = worker.schedule(SAVE_INTERVAL_MILLIS, this::saveWhileDirty);
        }
    }

    private synchronized void save() {
        isDirty = false;
        Snapshot snapshot = view.snapshot();
        Instant now = Instant.now();
        Map<Key, Long> kept = new HashMap<>();
        for (Key key : view.keys()) {
            long used = view.isWanted(key) ? now.toEpochMilli() : usedMillis.getOrDefault(key, now.toEpochMilli());
            if (snapshot.knows(key) && now.toEpochMilli() - used < KEEP_UNUSED.toMillis()) {
                kept.put(key, used);
            }
        }
        try {
            file.write(new CacheContent(
                            Optional.of(now),
                            snapshot,
                            kept,
                            secrets.retainThoseOf(snapshot),
                            credentials.acceptedDigest())
                    .toJson());
            hasWarned = false;
        } catch (IOException e) {
            isDirty = true;
            if (!hasWarned && !Thread.currentThread().isInterrupted()) {
                hasWarned = true;
                LOG.warn(
                        "cannot write the cache file {}, so the application cannot start while Fairlead is down; set"
                                + " another cache directory: {}",
                        file.path(),
                        e.toString());
            }
        }
    }

    @Override
    public void close() {
        worker.close();
        if (isDirty) {
            save();
        }
    }
}
