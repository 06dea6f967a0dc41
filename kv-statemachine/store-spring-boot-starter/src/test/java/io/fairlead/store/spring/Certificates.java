package io.fairlead.store.spring;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;

/** The PEM files of a certificate for the loopback address. */
record Certificates(Path certificate, Path key, Path ca) {
    static Certificates create(Path directory) throws Exception {
        X509Bundle ca = new CertificateBuilder()
                .ecp256()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle leaf = new CertificateBuilder()
                .ecp256()
                .subject("CN=member")
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(ca);
        return new Certificates(
                Files.writeString(directory.resolve("member.crt"), leaf.getCertificatePEM()),
                Files.writeString(directory.resolve("member.key"), leaf.getPrivateKeyPEM()),
                Files.writeString(directory.resolve("ca.crt"), ca.getCertificatePEM()));
    }
}
