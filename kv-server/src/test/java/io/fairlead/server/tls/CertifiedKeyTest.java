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
    private X509Bundle mine;

    @BeforeEach
    void sign() throws Exception {
        certificates = new Certificates(directory, "authority");
        mine = certificates.sign("mine");
    }

    private CertifiedKey read(Path certificate, Path key) {
        return CertifiedKey.read(new KeyFiles(
                new OptionFile("cert-file", certificate.toString()), new OptionFile("key-file", key.toString())));
    }

    private Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "some", ".pem"), content);
    }

    @ParameterizedTest
    @EnumSource(names = {"rsa2048", "ecp256", "ecp384", "ed25519"})
    void keys_of_all_kinds_are_read_in_all_forms(Algorithm algorithm) throws Exception {
        X509Bundle other = certificates.sign("other", some -> some.algorithm(algorithm));

        Path older = file(Certificates.openssl(inOlderForm(other.getKeyPair().getPrivate())));

        assertThat(read(certificates.crt("other"), certificates.key("other")).chain())
                .containsExactly(other.getCertificate());
        assertThat(read(certificates.crt("other"), older).chain()).containsExactly(other.getCertificate());
    }

    /**
     * Prepares a key for OpenSSL's traditional format, in which an elliptic curve key names its curve. Java's encoding
     * omits the name there.
     */
    private static Object inOlderForm(PrivateKey key) throws IOException {
        if (!(key instanceof ECPrivateKey curved)) {
            return key;
        }
        int bits = curved.getParams().getOrder().bitLength();
        return new PemObject(
                "EC PRIVATE KEY",
                new org.bouncycastle.asn1.sec.ECPrivateKey(
                                bits,
                                curved.getS(),
                                bits == 256 ? SECObjectIdentifiers.secp256r1 : SECObjectIdentifiers.secp384r1)
                        .getEncoded());
    }

    @Test
    void what_editors_and_programs_do_to_files_does_no_harm() throws Exception {
        String all = "\uFEFFBag Attributes\n  friendlyName: mine\n" + mine.getPrivateKeyPEM() + "\nsubject=CN = mine\n"
                + mine.getCertificatePEM() + "\n" + Files.readString(certificates.crt("authority"));
        Path file = file(all.replace("\n", " \r\n"));

        assertThat(read(file, file).chain()).hasSize(2).startsWith(mine.getCertificate());
    }

    @Test
    void a_file_that_cannot_be_used_is_named_with_what_is_in_it() throws Exception {
        Path crt = certificates.crt("mine");
        Path key = certificates.key("mine");

        assertRefused(key, key, "--cert-file " + key + " contains a private key, but must contain a certificate");
        assertRefused(crt, crt, "--key-file " + crt + " contains a certificate, but must contain a private key");
        assertRefused(
                crt,
                file("hello"),
                "contains no PEM data, but must contain a private key, which begins with a line like");
        assertRefused(crt, file(""), "is empty");
        assertRefused(crt, directory, "--key-file " + directory + " is a directory");
        assertRefused(crt, directory.resolve("missing"), ": no such file");
        assertRefused(crt, file("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"), "is corrupt");
        Path der =
                Files.write(directory.resolve("mine.der"), mine.getCertificate().getEncoded());
        assertRefused(
                der,
                key,
                "contains binary data, but must contain a certificate in PEM format: convert DER with"
                        + " 'openssl x509 -inform der");
        assertRefused(file(request()), key, "contains a certificate signing request, but must contain a certificate");
    }

    private String request() throws Exception {
        return Certificates.openssl(new JcaPKCS10CertificationRequestBuilder(
                        mine.getCertificate().getSubjectX500Principal(),
                        mine.getKeyPair().getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(mine.getKeyPair().getPrivate())));
    }

    @Test
    void a_key_with_a_password_is_told_how_to_lose_it() throws Exception {
        Path locked = directory.resolve("locked.key");
        try (JcaPEMWriter writer = new JcaPEMWriter(Files.newBufferedWriter(locked))) {
            writer.writeObject(new JcaPKCS8Generator(
                    mine.getKeyPair().getPrivate(),
                    new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                            .setProvider(new BouncyCastleProvider())
                            .setPassword("secret".toCharArray())
                            .build()));
        }

        assertRefused(
                certificates.crt("mine"),
                locked,
                "--key-file " + locked
                        + " contains a password-protected private key, but must contain a private key without a"
                        + " password: remove the password with"
                        + " 'openssl pkey -in " + locked + " -out NEW'");
    }

    @Test
    void a_key_must_belong_to_the_first_certificate() throws Exception {
        certificates.sign("other");
        Path other = certificates.crt("other");
        Path both = file(Files.readString(other) + "\n" + Files.readString(certificates.crt("mine")));

        assertRefused(
                other,
                certificates.key("mine"),
                "--key-file " + certificates.key("mine") + " is not the key of the first certificate in --cert-file "
                        + other + ", which is 'CN=other' for localhost, 127.0.0.1");
        assertRefused(
                both, certificates.key("mine"), "it matches a later certificate: move that certificate to the top");
    }

    private void assertRefused(Path certificate, Path key, String message) {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> read(certificate, key))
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
    void hosts_are_compared_as_browsers_do(String name, String host, boolean isSame) {
        assertThat(SubjectAltNames.matches(name, host)).isEqualTo(isSame);
    }
}
