package io.fairlead.store;

import io.netty.handler.ssl.SslContext;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads a client's TLS settings for each connection, so that renewed files take effect. <b>Threads:</b> any; it blocks. */
final class ClientTls implements Supplier<SslContext> {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    private final Supplier<SslContext> loader;
    private SslContext current;
    private boolean hasWarned;

    /** Throws if the settings cannot be used now. */
    ClientTls(Supplier<SslContext> loader) {
        this.loader = loader;
        current = loader.get();
    }

    /** Unusable settings change nothing, because a certificate and its key are not replaced at the same moment. */
    @Override
    public synchronized SslContext get() {
        try {
            current = loader.get();
            hasWarned = false;
        } catch (RuntimeException e) {
            if (!hasWarned) {
                LOG.warn("the store keeps its previous TLS settings: {}", e.getMessage());
            }
            hasWarned = true;
        }
        return current;
    }
}
