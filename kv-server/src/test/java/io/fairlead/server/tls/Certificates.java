package io.fairlead.server.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** A test certificate authority (CA) that writes certificates and keys as PEM files to a directory. */
public final class Certificates {
    private static final char[] NO_PASSWORD = {};

    private final Path directory;
    private final X509Bundle authority;

    /** Creates a CA and writes its certificate to {@code NAME.crt}. */
    public Certificates(Path directory, String name) throws Exception {
        this.directory = directory;
        this.authority =
                certificateBuilder(name).setIsCertificateAuthority(true).buildSelfSigned();
        Files.writeString(certificateFile(name), authority.getCertificatePEM());
    }

    private static CertificateBuilder certificateBuilder(String name) {
        return new CertificateBuilder().ecp256().subject("CN=" + name);
    }

    /** Signs a certificate for localhost, and writes {@code NAME.crt} and {@code NAME.key}. */
    public X509Bundle issueCertificate(String name) throws Exception {
        return issueCertificate(
                name, builder -> builder.addSanDnsName("localhost").addSanIpAddress("127.0.0.1"));
    }

    /** Signs a customized certificate, and writes {@code NAME.crt} and {@code NAME.key}. */
    public X509Bundle issueCertificate(String name, UnaryOperator<CertificateBuilder> customizer) throws Exception {
        X509Bundle signed = customizer.apply(certificateBuilder(name)).buildIssuedBy(authority);
        Files.writeString(certificateFile(name), signed.getCertificatePEM());
        Files.writeString(keyFile(name), signed.getPrivateKeyPEM());
        return signed;
    }

    /** Writes a DER-encoded revocation list of these certificates to {@code revoked.crl}. */
    public Path writeRevocationList(X509Bundle... certificates) throws Exception {
        Date now = Date.from(Instant.now().minus(1, ChronoUnit.HOURS));
        JcaX509v2CRLBuilder list =
                new JcaX509v2CRLBuilder(authority.getCertificate().getSubjectX500Principal(), now);
        for (X509Bundle certificate : certificates) {
            list.addCRLEntry(certificate.getCertificate().getSerialNumber(), now, CRLReason.keyCompromise);
        }
        byte[] encoded = list.build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(authority.getKeyPair().getPrivate()))
                .getEncoded();
        return Files.write(directory.resolve("revoked.crl"), encoded);
    }

    /** Returns the path of the named certificate file. */
    public Path certificateFile(String name) {
        return directory.resolve(name + ".crt");
    }

    /** Returns the path of the named private key file. */
    public Path keyFile(String name) {
        return directory.resolve(name + ".key");
    }

    /** Encodes an object as PEM. RSA and elliptic curve keys use OpenSSL's traditional formats instead of PKCS#8. */
    static String toPem(Object object) {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            if (object instanceof PemObject block) {
                writer.writeObject(block);
            } else {
                writer.writeObject(object);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Returns a client TLS context that trusts this CA and presents no certificate. */
    public SSLContext clientContext() throws Exception {
        return clientContext(null);
    }

    /** Returns a client TLS context that trusts this CA and presents the given certificate, if it is not null. */
    public SSLContext clientContext(@org.jspecify.annotations.Nullable X509Bundle certificate) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        KeyStore empty = KeyStore.getInstance("PKCS12");
        empty.load(null, NO_PASSWORD);
        keys.init(certificate == null ? empty : certificate.toKeyStore(NO_PASSWORD), NO_PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {authority.toTrustManager()}, null);
        return context;
    }
}
