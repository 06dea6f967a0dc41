package io.fairlead.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fairlead.server.StartException;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests reading certificate and key files, and the error messages for invalid ones. */
class CertifiedKeyTest {
    @TempDir
    Path directory;

    private Certificates certificates;
    private X509Bundle bundle;

    @BeforeEach
    void createCertificates() throws Exception {
        certificates = new Certificates(directory, "authority");
        bundle = certificates.issueCertificate("mine");
    }

    private CertifiedKey readCertificateAndKey(Path certificate, Path key) {
        return CertifiedKey.read(new KeyFiles(
                new OptionFile("cert-file", certificate.toString()), new OptionFile("key-file", key.toString())));
    }

    private Path writeFile(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "some", ".pem"), content);
    }

    @ParameterizedTest
    @EnumSource(names = {"rsa2048", "ecp256", "ecp384", "ed25519"})
    @Tag("extended")
    void keys_of_each_algorithm_are_read_in_pkcs8_and_traditional_format(Algorithm algorithm) throws Exception {
        X509Bundle other = certificates.issueCertificate("other", builder -> builder.algorithm(algorithm));

        Path older = writeFile(
                Certificates.toPem(toTraditionalFormat(other.getKeyPair().getPrivate())));

        assertThat(readCertificateAndKey(certificates.certificateFile("other"), certificates.keyFile("other"))
                        .chain())
                .containsExactly(other.getCertificate());
        assertThat(readCertificateAndKey(certificates.certificateFile("other"), older)
                        .chain())
                .containsExactly(other.getCertificate());
    }

    /**
     * Prepares a key for OpenSSL's traditional format, in which an elliptic curve key names its curve. Java's encoding
     * omits the name there.
     */
    private static Object toTraditionalFormat(PrivateKey key) throws IOException {
        if (!(key instanceof ECPrivateKey ecKey)) {
            return key;
        }
        int bits = ecKey.getParams().getOrder().bitLength();
        return new PemObject(
                "EC PRIVATE KEY",
                new org.bouncycastle.asn1.sec.ECPrivateKey(
                                bits,
                                ecKey.getS(),
                                bits == 256 ? SECObjectIdentifiers.secp256r1 : SECObjectIdentifiers.secp384r1)
                        .getEncoded());
    }

    @Test
    void pem_file_with_bom_crlf_and_extra_text_is_accepted() throws Exception {
        String all = "\uFEFFBag Attributes\n  friendlyName: mine\n" + bundle.getPrivateKeyPEM()
                + "\nsubject=CN = mine\n" + bundle.getCertificatePEM() + "\n"
                + Files.readString(certificates.certificateFile("authority"));
        Path file = writeFile(all.replace("\n", " \r\n"));

        assertThat(readCertificateAndKey(file, file).chain()).hasSize(2).startsWith(bundle.getCertificate());
    }

    @Test
    void error_names_an_unusable_file_and_describes_its_content() throws Exception {
        Path crt = certificates.certificateFile("mine");
        Path key = certificates.keyFile("mine");

        assertRejected(key, key, "--cert-file " + key + " contains a private key, but must contain a certificate");
        assertRejected(crt, crt, "--key-file " + crt + " contains a certificate, but must contain a private key");
        assertRejected(
                crt,
                writeFile("hello"),
                "contains no PEM data, but must contain a private key, which begins with a line like");
        assertRejected(crt, writeFile(""), "is empty");
        assertRejected(crt, directory, "--key-file " + directory + " is a directory");
        assertRejected(crt, directory.resolve("missing"), ": no such file");
        assertRejected(crt, writeFile("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"), "is corrupt");
        Path der = Files.write(
                directory.resolve("mine.der"), bundle.getCertificate().getEncoded());
        assertRejected(
                der,
                key,
                "contains binary data, but must contain a certificate in PEM format: convert DER with"
                        + " 'openssl x509 -inform der");
        assertRejected(
                writeFile(createCsrPem()),
                key,
                "contains a certificate signing request, but must contain a certificate");
    }

    private String createCsrPem() throws Exception {
        return Certificates.toPem(new JcaPKCS10CertificationRequestBuilder(
                        bundle.getCertificate().getSubjectX500Principal(),
                        bundle.getKeyPair().getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(bundle.getKeyPair().getPrivate())));
    }

    @Test
    void encrypted_key_is_rejected_with_the_command_to_decrypt_it() throws Exception {
        Path locked = directory.resolve("locked.key");
        try (JcaPEMWriter writer = new JcaPEMWriter(Files.newBufferedWriter(locked))) {
            writer.writeObject(new JcaPKCS8Generator(
                    bundle.getKeyPair().getPrivate(),
                    new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                            .setProvider(new BouncyCastleProvider())
                            .setPassword("secret".toCharArray())
                            .build()));
        }

        assertRejected(
                certificates.certificateFile("mine"),
                locked,
                "--key-file " + locked
                        + " contains a password-protected private key, but must contain a private key without a"
                        + " password: remove the password with"
                        + " 'openssl pkey -in " + locked + " -out NEW'");
    }

    @Test
    void key_must_belong_to_the_first_certificate() throws Exception {
        certificates.issueCertificate("other");
        Path other = certificates.certificateFile("other");
        Path both = writeFile(Files.readString(other) + "\n" + Files.readString(certificates.certificateFile("mine")));

        assertRejected(
                other,
                certificates.keyFile("mine"),
                "--key-file " + certificates.keyFile("mine")
                        + " is not the key of the first certificate in --cert-file " + other
                        + ", which is 'CN=other' for localhost, 127.0.0.1");
        assertRejected(
                both, certificates.keyFile("mine"), "it matches a later certificate: move that certificate to the top");
    }

    private void assertRejected(Path certificate, Path key, String message) {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> readCertificateAndKey(certificate, key))
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "*.etcd.example, a.etcd.example, true",
        "*.etcd.example, a.b.etcd.example, false",
        "*.etcd.example, etcd.example, false",
        "n1.example, N1.example., true",
        "n1.example, n2.example, false",
        "fd00:0:0:0:0:0:0:1, fd00::1, true",
        "10.0.0.1, 10.0.0.2, false",
        "*, 10.0.0.2, false",
    })
    void host_name_matching_follows_browser_rules(String name, String host, boolean isSame) {
        assertThat(SubjectAltNames.matches(name, host)).isEqualTo(isSame);
    }
}
