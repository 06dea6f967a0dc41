package io.fairlead.raft.netty;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Decides which processes may connect or ask to join, in addition to the built-in checks of the handshake. */
@FunctionalInterface
public interface PeerCheck {
    /** Accepts every member of the cluster. */
    PeerCheck NONE = (memberId, incarnation) -> Optional.empty();

    /**
     * Checks an inbound connection from a member that has the correct cluster ID.
     *
     * <p><b>Threads:</b> called on the transport's event loops; must not block.
     *
     * @param memberId the ID that the member claims; not 0
     * @param incarnation the random number chosen when the member's data directory was initialized, or 0 if the member
     *     did not send it
     * @return the reason for rejecting the connection, which both members log, or empty to accept it
     */
    Optional<String> refuse(long memberId, long incarnation);

    /**
     * Checks an inbound connection together with its certificates. The transport calls this method, which by default
     * ignores the certificates and calls {@link #refuse(long, long)}.
     *
     * @param memberId the ID that the member claims; not 0
     * @param incarnation the member's incarnation, or 0 if it did not send it
     * @param certificates the verified chain, starting with the member's own certificate; empty without mutual TLS
     * @return the reason for rejecting the connection, which both members log, or empty to accept it
     */
    default Optional<String> refuse(long memberId, long incarnation, List<X509Certificate> certificates) {
        return refuse(memberId, incarnation);
    }

    /**
     * {@return a check that accepts only some of the certificates that the trusted CAs have signed} It applies to
     * members and to processes that ask to join, and rejects every connection without a certificate.
     *
     * @param isAllowed receives the member ID that a process claims, and its certificate; must not block
     */
    static PeerCheck byCertificate(BiPredicate<Long, X509Certificate> isAllowed) {
        return new PeerCheck() {
            @Override
            public Optional<String> refuse(long memberId, long incarnation) {
                return refuse(memberId, incarnation, List.of());
            }

            @Override
            public Optional<String> refuse(long memberId, long incarnation, List<X509Certificate> certificates) {
                if (certificates.isEmpty()) {
                    return Optional.of(
                            "member " + memberId + " presented no certificate, but the peer check requires mutual TLS");
                }
                X509Certificate own = certificates.get(0);
                return isAllowed.test(memberId, own)
                        ? Optional.empty()
                        : Optional.of("the peer check does not allow the certificate " + own.getSubjectX500Principal()
                                + " for member " + memberId);
            }
        };
    }
}
