package io.fairlead.server.tls;

import java.util.List;

/**
 * The TLS settings for either client or peer connections.
 *
 * @param inbound the certificate for inbound connections
 * @param outbound the certificate for outbound connections; {@code inbound} if not given
 * @param trustedCas the trusted certificate authorities (CAs); the JDK's defaults if not given
 * @param revoked the certificate revocation list (CRL)
 * @param needsCertificates whether inbound connections need a client certificate (mutual TLS)
 * @param allowedNames the allowed common names; empty for all
 * @param allowedHosts hosts of which a certificate must cover at least one; empty for all
 * @param checksAddresses whether a certificate that names hosts must name the host that the connection comes from
 * @param isAutomatic whether to generate a self-signed certificate if none is given
 */
public record TlsRules(
        KeyFiles inbound,
        KeyFiles outbound,
        OptionFile trustedCas,
        OptionFile revoked,
        boolean needsCertificates,
        List<String> allowedNames,
        List<String> allowedHosts,
        boolean checksAddresses,
        boolean isAutomatic) {

    /** No TLS configuration. */
    public static final TlsRules NONE = new TlsRules(
            new KeyFiles(new OptionFile("cert-file", ""), new OptionFile("key-file", "")),
            new KeyFiles(new OptionFile("client-cert-file", ""), new OptionFile("client-key-file", "")),
            new OptionFile("trusted-ca-file", ""),
            new OptionFile("client-crl-file", ""),
            false,
            List.of(),
            List.of(),
            false,
            false);

    /** Whether a certificate is configured or will be generated. */
    public boolean canEncrypt() {
        return inbound.areSet() || isAutomatic;
    }

    /** Whether client certificates are required. As in etcd, configuring a CA file is enough. */
    public boolean requiresClientCertificates() {
        return needsCertificates || trustedCas.isSet();
    }

    /** @deprecated Use {@link #requiresClientCertificates()}. */
    @Deprecated
    public boolean asksForCertificates() {
        return requiresClientCertificates();
    }

    /** @deprecated Use {@link #inbound()}. */
    @Deprecated
    public KeyFiles own() {
        return inbound;
    }

    /** @deprecated Use {@link #outbound()}. */
    @Deprecated
    public KeyFiles calling() {
        return outbound;
    }

    /** @deprecated Use {@link #trustedCas()}. */
    @Deprecated
    public OptionFile authorities() {
        return trustedCas;
    }
}
