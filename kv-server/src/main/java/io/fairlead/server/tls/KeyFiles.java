package io.fairlead.server.tls;

/**
 * The files of a certificate and its private key. Both may be the same file.
 *
 * @param certificate the certificate, followed by intermediate certificates
 * @param key the private key of the first certificate
 */
public record KeyFiles(OptionFile certificate, OptionFile key) {
    /** Whether both files are configured. */
    public boolean areSet() {
        return certificate.isSet() && key.isSet();
    }

    /** @deprecated Use {@link #areSet()}. */
    @Deprecated
    public boolean areGiven() {
        return areSet();
    }
}
