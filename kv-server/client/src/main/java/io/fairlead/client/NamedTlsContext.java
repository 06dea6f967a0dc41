package io.fairlead.client;

import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Takes the current TLS settings for each connection. With a host, it verifies certificates against that name, although
 * the connections are made to its IP addresses.
 */
final class NamedTlsContext extends SSLContext {
    NamedTlsContext(Supplier<SSLContext> current, String host) {
        this(current.get(), current, host);
    }

    private NamedTlsContext(SSLContext first, Supplier<SSLContext> current, String host) {
        super(new Engines(first, current, host.replaceFirst("\\.$", "")), first.getProvider(), first.getProtocol());
    }

    private static final class Engines extends SSLContextSpi {
        private final SSLContext tls;
        private final Supplier<SSLContext> current;
        private final String host;

        Engines(SSLContext tls, Supplier<SSLContext> current, String host) {
            this.current = current;
            this.tls = tls;
            this.host = host;
        }

        private SSLParameters withName(SSLParameters parameters) {
            if (!host.isEmpty() && !host.contains("_")) {
                parameters.setServerNames(List.of(new SNIHostName(host)));
            }
            return parameters;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String address, int port) {
            return current.get().createSSLEngine(host.isEmpty() ? address : host, port);
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return engineCreateSSLEngine(host, -1);
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return withName(tls.getDefaultSSLParameters());
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return withName(tls.getSupportedSSLParameters());
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return tls.getClientSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return tls.getServerSessionContext();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException("only engines are supported");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            throw new UnsupportedOperationException("only engines are supported");
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw new UnsupportedOperationException("only engines are supported");
        }
    }
}
