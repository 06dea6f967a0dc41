package io.fairlead.chaos.real;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate for the loopback address, which all members of a cluster use and all clients trust. */
public record Tls(Path certificate, Path key) {
    /** Generates the certificate and key in a directory, with {@code openssl}. */
    static Tls create(Path directory) throws IOException, InterruptedException {
        Tls tls = new Tls(directory.resolve("member.crt"), directory.resolve("member.key"));
        List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes"));
        command.addAll(List.of("-subj", "/CN=member", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"));
        command.addAll(List.of("-keyout", tls.key.toString(), "-out", tls.certificate.toString()));
        Shell.run(command.toArray(String[]::new));
        return tls;
    }

    /** The flags for TLS with clients and mutual TLS with peers. */
    List<String> serverOptions() {
        return List.of(
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + certificate,
                "--peer-client-cert-auth");
    }

    /** A context for clients that trusts this certificate. */
    public SSLContext clientSslContext() {
        try (InputStream in = Files.newInputStream(certificate)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "member", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot read " + certificate, e);
        }
    }
}
