package io.fairlead.server.bootstrap;

import io.fairlead.kv.rocks.NativeLibrary;
import io.fairlead.server.common.DaemonThreads;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unpacks and loads the RocksDB library on a background thread when the first member in a JVM starts. A failure here
 * recurs, and is reported, where the library is needed. Vert.x is not preloaded: it shares Netty with the transport,
 * and two threads that initialize those classes can deadlock.
 */
public final class NativePreloader {
    private static final Logger LOG = LoggerFactory.getLogger(NativePreloader.class);
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private NativePreloader() {}

    public static void start() {
        if (Runtime.getRuntime().availableProcessors() > 1 && !STARTED.getAndSet(true)) {
            DaemonThreads.perTask("preload-rocksdb").execute(NativePreloader::loadLibrary);
        }
    }

    private static void loadLibrary() {
        try {
            NativeLibrary.load();

        } catch (RuntimeException | LinkageError e) {
            LOG.debug("cannot preload a native library", e);
        }
    }
}
