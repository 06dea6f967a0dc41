package io.fairlead.server.tls;

import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Validates remote certificates: the chain, using the JDK; the revocation list; the allowed names; and the server's
 * host name, which the JDK would reject if it had an underscore, as container names do. CA and CRL files are reloaded
 * when they change. Each failure has a one-sentence message for the log.
 *
 * <p><b>Threads:</b> handshake threads, which may block on the disk and on DNS.
 */
final class ReloadingTrustManager extends X509ExtendedTrustManager {
    /** The reasons that the JDK reports for an unknown CA, or for one that only has the name of a trusted CA. */
    private static final Set<CertPathValidatorException.Reason> UNTRUSTED_REASONS =
            Set.of(PKIXReason.NO_TRUST_ANCHOR, BasicReason.INVALID_SIGNATURE);

    private final TlsRules rules;
    private final FileReloader<X509ExtendedTrustManager> authorities;
    private final FileReloader<RevocationLists> revoked;

    /** Loads the CA and CRL files. */
    ReloadingTrustManager(TlsRules rules) {
        this.rules = rules;
        this.authorities =
                new FileReloader<>(List.of(rules.trustedCas()), () -> TrustStoreLoader.read(rules.trustedCas()));
        this.revoked = new FileReloader<>(List.of(rules.revoked()), () -> RevocationLists.read(rules.revoked()));
    }

    /** The JDK's own validation. */
    private interface StandardCheck {
        void check(X509ExtendedTrustManager trustManager) throws CertificateException;
    }

    private void validate(X509Certificate[] chain, StandardCheck standardCheck, Optional<String> remoteAddress)
            throws CertificateException {
        X509Certificate leaf = chain[0];
        try {
            standardCheck.check(authorities.get());
        } catch (CertificateException e) {
            throw new CertificateException(describeProblem(leaf, e), e.getCause());
        }
        RevocationLists revocations = revoked.get();
        for (X509Certificate each : chain) {
            if (revocations.isRevoked(each)) {
                throw new CertificateException(describeProblem(leaf, "is revoked by " + rules.revoked()));
            }
        }
        if (!rules.allowedNames().isEmpty() && !rules.allowedNames().contains(CommonName.of(leaf))) {
            throw new CertificateException(
                    describeProblem(leaf, "has none of the allowed common names " + rules.allowedNames()));
        }
        if (!rules.allowedHosts().isEmpty()
                && rules.allowedHosts().stream().noneMatch(host -> SubjectAltNames.coversHost(leaf, host))) {
            throw new CertificateException(
                    describeProblem(leaf, "is not valid for any of the allowed hosts " + rules.allowedHosts()));
        }
        if (remoteAddress.isPresent() && !RemoteAddressVerifier.matches(leaf, remoteAddress.get())) {
            throw new CertificateException(describeProblem(
                    leaf, "is not valid for " + remoteAddress.get() + ", the address that the connection came from"));
        }
    }

    private static String describeProblem(X509Certificate certificate, String what) {
        return "the certificate " + SubjectAltNames.describe(certificate) + " " + what;
    }

    private String describeProblem(X509Certificate certificate, CertificateException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                Instant end = certificate.getNotAfter().toInstant();
                return describeProblem(
                        certificate,
                        end.isBefore(Instant.now()) ? "expired at " + end : "is signed by an expired CA certificate");
            }
            if (cause instanceof CertPathBuilderException
                    || (cause instanceof CertPathValidatorException invalid
                            && UNTRUSTED_REASONS.contains(invalid.getReason()))) {
                return describeProblem(
                        certificate,
                        "is not signed by a CA in "
                                + (rules.trustedCas().isSet() ? rules.trustedCas() : "the JVM's default trust store"));
            }
        }
        return describeProblem(certificate, "is invalid: " + failure.getMessage());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        validate(
                chain,
                trustManager -> trustManager.checkClientTrusted(chain, type, engine),
                rules.checksAddresses() ? Optional.ofNullable(engine.getPeerHost()) : Optional.empty());
        // Prevent session resumption, which would skip validation of a certificate that was revoked since.
        engine.getHandshakeSession().invalidate();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        validate(chain, trustManager -> trustManager.checkServerTrusted(chain, type, engine), Optional.empty());
        if (!SubjectAltNames.coversHost(chain[0], engine.getPeerHost())) {
            throw new CertificateException(describeProblem(
                    chain[0], "is not valid for " + engine.getPeerHost() + ", the host that this member connected to"));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        validate(chain, trustManager -> trustManager.checkClientTrusted(chain, type, socket), Optional.empty());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        validate(chain, trustManager -> trustManager.checkServerTrusted(chain, type, socket), Optional.empty());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        validate(chain, trustManager -> trustManager.checkClientTrusted(chain, type), Optional.empty());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        validate(chain, trustManager -> trustManager.checkServerTrusted(chain, type), Optional.empty());
    }

    /** The CAs whose certificates are accepted. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.get().getAcceptedIssuers();
    }
}
