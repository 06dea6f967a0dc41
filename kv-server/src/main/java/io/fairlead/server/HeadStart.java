package io.fairlead.server;

import io.fairlead.kv.rocks.NativeLibrary;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has another core unpack and load RocksDB for the first member of a JVM. What fails here fails again where it is needed, and is told
 * there. Not Vert.x as well: it shares Netty with the transport, and two threads that initialise those classes can wait for each other.
 */
final class HeadStart {
    private static final Logger LOG = LoggerFactory.getLogger(HeadStart.class);
    private static final AtomicBoolean HAS_BEGUN = new AtomicBoolean();

    private HeadStart() {}

    static void begin() {
        if (Runtime.getRuntime().availableProcessors() > 1 && !HAS_BEGUN.getAndSet(true)) {
            Thread thread = new Thread(HeadStart::prepare, "head-start");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static void prepare() {
        try {
            NativeLibrary.load();

        } catch (RuntimeException | LinkageError e) {
            LOG.debug("a library cannot be prepared", e);
        }
    }
}
