package io.fairlead.store;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.netty.Tls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** Creates the settings for mutual TLS with verified host names. */
final class PeerTls {
    private PeerTls() {}

    static Tls ofPem(Path certificate, Path key, Path ca) {
        try {
            return Tls.ofPem(certificate, key, ca, true);
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static Tls of(SSLContext context) {
        SslContext client = new DelegatingSslContext(wrap(context, true)) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters parameters = engine.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                engine.setSSLParameters(parameters);
            }
        };
        return Tls.of(client, wrap(context, false));
    }

    private static SslContext wrap(SSLContext context, boolean isClient) {
        return new JdkSslContext(
                context, isClient, null, IdentityCipherSuiteFilter.INSTANCE, null, ClientAuth.REQUIRE, null, false);
    }
}
