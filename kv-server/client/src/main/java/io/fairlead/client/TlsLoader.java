package io.fairlead.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a TLS context from the current certificates, or keeps the previous one if they cannot be read. <b>Threads:</b> any. */
final class TlsLoader implements Supplier<SSLContext> {
    private static final Logger LOG = LoggerFactory.getLogger(TlsLoader.class);
    private static final int DNS_NAME = 2;

    private final Supplier<KeyManager[]> keys;
    private final Supplier<TrustManager[]> trust;
    private SSLContext last;
    private boolean hasWarned;

    TlsLoader(Supplier<KeyManager[]> keys, Supplier<TrustManager[]> trust) {
        this.keys = keys;
        this.trust = trust;
        last = load();
    }

    static TlsLoader ofJvm() {
        return new TlsLoader(() -> new KeyManager[0], () -> trusting(null));
    }

    /** Trusts the authorities in a PEM file, or without one those of the JVM. */
    static TrustManager[] trusting(@Nullable Path file) {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(file == null ? null : read(file));
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot read the CA certificates in " + file + ": " + e, e);
        }
    }

    private static KeyStore read(Path file) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("ca" + store.size(), one);
            }
            if (store.size() == 0) {
                throw new IOException("it has no certificate");
            }
            return store;
        }
    }

    @Override
    public synchronized SSLContext get() {
        try {
            last = load();
            hasWarned = false;
        } catch (RuntimeException e) {
            if (!hasWarned) {
                LOG.warn("keeping the previous TLS settings: {}", e.getMessage());
            }
            hasWarned = true;
        }
        return last;
    }

    private SSLContext load() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keys.get(),
                    Stream.of(trust.get())
                            .map(each ->
                                    each instanceof X509ExtendedTrustManager known ? new UnderscoreTrust(known) : each)
                            .toArray(TrustManager[]::new),
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot use the TLS settings: " + e, e);
        }
    }

    /** Checks a host name with an underscore itself, because the JDK rejects every such name. */
    private static final class UnderscoreTrust extends X509ExtendedTrustManager {
        private final X509ExtendedTrustManager standard;

        UnderscoreTrust(X509ExtendedTrustManager standard) {
            this.standard = standard;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            String host = engine.getPeerHost().toLowerCase(Locale.ROOT);
            if (!host.contains("_")) {
                standard.checkServerTrusted(chain, type, engine);
                return;
            }
            standard.checkServerTrusted(chain, type);
            List<String> accepted = List.of(host, host.replaceFirst("^[^.]+\\.", "*."));
            if (Stream.ofNullable(chain[0].getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .noneMatch(name -> name.get(0).equals(DNS_NAME)
                            && accepted.contains(String.valueOf(name.get(1)).toLowerCase(Locale.ROOT)))) {
                throw new CertificateException("the certificate does not name " + host);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            standard.checkServerTrusted(chain, type, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            standard.checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            standard.checkClientTrusted(chain, type, engine);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            standard.checkClientTrusted(chain, type, socket);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            standard.checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return standard.getAcceptedIssuers();
        }
    }
}
