package io.fairlead.raft.netty;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A test certificate authority (CA) and the certificates that it signs, stored as PEM files. */
final class Certificates {
    private final Path directory;
    private final String name;
    private final X509Bundle authority;

    private Certificates(Path directory, String name, X509Bundle authority) {
        this.directory = directory;
        this.name = name;
        this.authority = authority;
    }

    /** Creates a CA, and writes its certificate to a file with the given name. */
    static Certificates createAuthority(Path directory, String name) throws Exception {
        X509Bundle authority =
                newCertificateBuilder(name).setIsCertificateAuthority(true).buildSelfSigned();
        Certificates certificates = new Certificates(directory, name, authority);
        Files.writeString(certificates.certificateFile(name), authority.getCertificatePEM());
        return certificates;
    }

    /** Creates a key and a CA-signed certificate for a member. */
    void issueCertificate(String member, UnaryOperator<CertificateBuilder> alternativeName) throws Exception {
        X509Bundle bundle = alternativeName.apply(newCertificateBuilder(member)).buildIssuedBy(authority);
        Files.writeString(certificateFile(member), bundle.getCertificatePEM());
        Files.writeString(keyFile(member), bundle.getPrivateKeyPEM());
    }

    /** Returns the certificate file of a member or of the CA. */
    Path certificateFile(String member) {
        return directory.resolve(member + ".pem");
    }

    /** Returns the private key file of a member. */
    Path keyFile(String member) {
        return directory.resolve(member + ".key");
    }

    /** Returns the certificate file of the CA. */
    Path caCertificateFile() {
        return certificateFile(name);
    }

    private static CertificateBuilder newCertificateBuilder(String commonName) {
        return new CertificateBuilder().ecp256().subject("CN=" + commonName);
    }
}
