package io.fairlead.server;

import io.fairlead.kv.rocks.NativeLibrary;
import io.fairlead.server.front.FrontEnd;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has another core prepare the libraries that the first member of a JVM comes to later: most of its start is the loading of
 * classes, one after the other. Whatever fails here fails again where it is needed, and is told there.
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
            FrontEnd.prepare();
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("a library cannot be prepared", e);
        }
    }
}
