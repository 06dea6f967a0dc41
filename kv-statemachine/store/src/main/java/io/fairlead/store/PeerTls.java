package io.fairlead.store;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.netty.Tls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** Creates the settings for mutual TLS with verified host names. */
final class PeerTls {
    private static final Pattern PEM_KEY = Pattern.compile("BEGIN PRIVATE KEY-+([^-]+)");
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

    private PeerTls() {}

    static Tls ofPem(Path certificate, Path key, Path ca) {
        try {
            Tls tls = Tls.ofPem(certificate, key, ca, true);
            requireMatch(certificate, key);
            return tls;
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static void requireMatch(Path certificate, Path key) {
        BuilderChecks.require(
                !isMismatch(certificate, key),
                "the TLS key " + key + " does not belong to the first certificate in " + certificate);
    }

    /** Returns whether the key certainly belongs to another certificate. A handshake would fail without saying why. */
    private static boolean isMismatch(Path certificate, Path key) {
        try (InputStream in = Files.newInputStream(certificate)) {
            PublicKey publicKey = CertificateFactory.getInstance("X.509")
                    .generateCertificate(in)
                    .getPublicKey();
            String algorithm = SIGNATURES.get(publicKey.getAlgorithm());
            Matcher pem = PEM_KEY.matcher(Files.readString(key));
            if (algorithm == null || !pem.find()) {
                return false;
            }
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)))));
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            return !signature.verify(signed);
        } catch (InvalidKeySpecException | SignatureException e) {
            return true; // The key has another algorithm or length.
        } catch (IOException | GeneralSecurityException e) {
            return false; // The transport reads more formats than this check.
        }
    }

    static Tls of(SSLContext context) {
        SslContext client = new DelegatingSslContext(wrap(context, true)) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters parameters = engine.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                engine.setSSLParameters(parameters);
            }
        };
        return Tls.of(client, wrap(context, false));
    }

    static SslContext wrap(SSLContext context, boolean isClient) {
        return new JdkSslContext(
                context, isClient, null, IdentityCipherSuiteFilter.INSTANCE, null, ClientAuth.REQUIRE, null, false);
    }
}
