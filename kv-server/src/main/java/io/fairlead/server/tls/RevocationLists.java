package io.fairlead.server.tls;

import io.fairlead.server.StartException;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Certificate revocation lists (CRLs).
 *
 * @param lists one per CA that has revoked certificates
 */
record RevocationLists(List<CRL> lists) {
    /** Reads the CRLs in a file, in DER (as etcd requires) or PEM; none if no file is given. */
    static RevocationLists read(OptionFile file) {
        if (!file.isSet()) {
            return new RevocationLists(List.of());
        }
        try {
            List<CRL> lists = List.copyOf(
                    CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(file.read())));
            if (lists.isEmpty()) {
                throw new StartException(
                        file + " contains no certificate revocation list (CRL): create one with 'openssl ca -gencrl'");
            }
            return new RevocationLists(lists);
        } catch (GeneralSecurityException e) {
            throw new StartException(
                    file + " contains no valid certificate revocation list (CRL): create one with 'openssl ca -gencrl'",
                    e);
        }
    }

    boolean isRevoked(X509Certificate certificate) {
        return lists.stream().anyMatch(list -> list.isRevoked(certificate));
    }
}
