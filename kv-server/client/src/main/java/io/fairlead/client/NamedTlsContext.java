package io.fairlead.client;

import java.security.SecureRandom;
import java.util.List;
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

/** Verifies certificates against one host name, although the connections are made to its IP addresses. */
final class NamedTlsContext extends SSLContext {
    NamedTlsContext(SSLContext tls, String host) {
        super(new Engines(tls, host.replaceFirst("\\.$", "")), tls.getProvider(), tls.getProtocol());
    }

    private static final class Engines extends SSLContextSpi {
        private final SSLContext tls;
        private final String host;

        Engines(SSLContext tls, String host) {
            this.tls = tls;
            this.host = host;
        }

        private SSLParameters withName(SSLParameters parameters) {
            parameters.setServerNames(List.of(new SNIHostName(host)));
            return parameters;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String address, int port) {
            return tls.createSSLEngine(host, port);
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return tls.createSSLEngine(host, -1);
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
