package io.fairlead.server.transport;

import io.netty.handler.ssl.SslContext;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import org.jspecify.annotations.Nullable;

/** Makes Vert.x use an existing {@link SslContext}, and run the slow parts of handshakes on worker threads. */
final class FixedSslEngineOptions extends SSLEngineOptions {
    private final SslContext context;

    FixedSslEngineOptions(SslContext context) {
        this.context = context;
        setUseWorkerThread(true);
    }

    /** Returns the context that a port was given, if any. */
    static @Nullable SslContext contextOf(NetServerOptions port) {
        return port.getSslEngineOptions() instanceof FixedSslEngineOptions fixed ? fixed.context : null;
    }

    @Override
    public SSLEngineOptions copy() {
        return this;
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return () -> context;
    }
}
