package io.fairlead.cli.kvctl.cluster;

import io.fairlead.cli.kvctl.common.CommandException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** A certificate authority (CA) that issues one kind of the members' certificates. */
final class CertificateAuthority {
    /** Each kind has its own CA, so that no certificate for the client port is accepted on the peer port, or vice versa. */
    enum Kind {
        SERVER("ca", "server"),
        PEER("peer-ca", "peer");

        private final String ca;
        private final String leaf;

        Kind(String ca, String leaf) {
            this.ca = ca;
            this.leaf = leaf;
        }
    }

    private static final int CA_DAYS = 20 * 365;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Kind kind;
    private final X509CertificateHolder certificate;
    private final PrivateKey key;

    /** Loads a CA from its directory. */
    CertificateAuthority(Path directory, Kind kind) throws IOException {
        this.kind = kind;
        certificate = read(directory.resolve(kind.ca + ".crt"), X509CertificateHolder.class);
        key = new JcaPEMKeyConverter().getPrivateKey(read(directory.resolve(kind.ca + ".key"), PrivateKeyInfo.class));
    }

    /** Writes the key and the certificate of a new CA. */
    static void create(Path directory, Kind kind, String cluster) throws IOException {
        KeyPair keys = writeNewKey(directory.resolve(kind.ca + ".key"));
        X500Name name = new X500Name("CN=Fairlead " + kind.ca + " " + cluster);
        X509v3CertificateBuilder builder = builder(name, name, publicKey(keys), CA_DAYS)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        write(directory.resolve(kind.ca + ".crt"), sign(builder, keys.getPrivate()));
    }

    /** Writes a new key, its certificate and the CA's certificate to a member's folder. */
    void issue(Path folder, List<Host> hosts, int days) throws IOException {
        GeneralNames names = new GeneralNames(hosts.stream()
                .distinct()
                .map(host -> new GeneralName(host.isIp() ? GeneralName.iPAddress : GeneralName.dNSName, host.address()))
                .toArray(GeneralName[]::new));
        certify(folder, publicKey(writeNewKey(folder.resolve(kind.leaf + ".key"))), names, days);
        write(folder.resolve(kind.ca + ".crt"), certificate);
    }

    /** Writes a new certificate for the same key, so that a running member never reads a pair that does not match. */
    void renew(Path folder, Path target, int days) throws IOException {
        X509CertificateHolder old = read(folder.resolve(kind.leaf + ".crt"), X509CertificateHolder.class);
        certify(
                target,
                old.getSubjectPublicKeyInfo(),
                GeneralNames.fromExtensions(old.getExtensions(), Extension.subjectAlternativeName),
                days);
    }

    private void certify(Path folder, SubjectPublicKeyInfo subject, GeneralNames names, int days) throws IOException {
        long left =
                ChronoUnit.DAYS.between(Instant.now(), certificate.getNotAfter().toInstant());
        if (days < 1 || days > left) {
            throw new CommandException(
                    CommandException.BAD_OPTION,
                    "invalid --days " + days + ": it must be at least 1, and the CA expires in " + left + " days");
        }
        KeyPurposeId[] purposes = kind == Kind.PEER
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth};
        // A common name is a user name, so it must not come from the host, which could be called root.
        X509v3CertificateBuilder builder = builder(
                        certificate.getSubject(), new X500Name("CN=fairlead-" + kind.leaf), subject, days)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                .addExtension(Extension.subjectAlternativeName, false, names)
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        new BcX509ExtensionUtils().createAuthorityKeyIdentifier(certificate.getSubjectPublicKeyInfo()));
        X509CertificateHolder issued = sign(builder, key);
        try {
            JcaX509CertificateConverter converter = new JcaX509CertificateConverter();
            converter
                    .getCertificate(issued)
                    .verify(converter.getCertificate(certificate).getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new IOException(kind.ca + ".key is not the key of " + kind.ca + ".crt", e);
        }
        write(folder.resolve(kind.leaf + ".crt"), issued);
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, SubjectPublicKeyInfo key, int days) throws IOException {
        Instant now = Instant.now();
        Date start = Date.from(now.minus(1, ChronoUnit.HOURS)); // The clocks of the hosts may be late.
        Date end = Date.from(now.plus(days, ChronoUnit.DAYS));
        return new X509v3CertificateBuilder(issuer, new BigInteger(127, RANDOM), start, end, subject, key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new BcX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509CertificateHolder sign(X509v3CertificateBuilder builder, PrivateKey key) throws IOException {
        try {
            return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key));
        } catch (OperatorCreationException e) {
            throw new IOException("cannot sign with the CA's key, which must be an EC key: " + e.getMessage(), e);
        }
    }

    private static KeyPair writeNewKey(Path file) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            write(file, new PemObject("PRIVATE KEY", keys.getPrivate().getEncoded()));
            return keys;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot generate a key: " + e.getMessage(), e);
        }
    }

    private static SubjectPublicKeyInfo publicKey(KeyPair keys) {
        return SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
    }

    private static void write(Path file, Object content) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(content);
        }
        PrivateFiles.write(file, text.toString());
    }

    private static <T> T read(Path file, Class<T> type) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace("\uFEFF", "");
        try (PEMParser parser = new PEMParser(new StringReader(text))) {
            Object content = parser.readObject();
            if (type.isInstance(content)) {
                return type.cast(content);
            }
        } catch (IOException | IllegalStateException e) {
            throw new IOException(file + " is not a valid PEM file: " + e.getMessage(), e);
        }
        throw new IOException(
                file + " has no " + (type == PrivateKeyInfo.class ? "unencrypted PKCS #8 key" : "certificate"));
    }
}
