package io.fairlead.server.members;

import io.fairlead.server.ClusterMember;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.Optional;

/** Asks a peer from which store it would start a new cluster. */
public final class InitialStoreQuery {
    /** The peer endpoint. It returns the store's fingerprint, which is empty if there is none, or {@link #STARTED}. */
    public static final String PATH = "/fairlead/initial-store";

    /** The response of a member whose cluster has had an election. */
    public static final String STARTED = "started";

    private InitialStoreQuery() {}

    /** Returns why a peer prevents the creation of a cluster from this store; empty if it agrees. Blocks. */
    public static Optional<String> objection(ClusterMember peer, String fingerprint, Optional<TlsPort> tls) {
        try {
            String other = PeerResponse.fetch(peer.peerUrls(), PATH, tls).body();
            if (other.equals(fingerprint)) {
                return Optional.empty();
            }
            return Optional.of(peer.name()
                    + switch (other) {
                        case STARTED -> " belongs to an existing cluster, which this member joins when it has a leader";
                        case "" -> " has no usable --initial-backup-file or --initial-root-password-file";
                        default ->
                            " differs in --initial-backup-file, --initial-root-password-file, --bcrypt-cost,"
                                    + " --initial-cluster or --initial-cluster-token (use the same on all members)";
                    });
        } catch (IOException e) {
            return Optional.of(peer.name() + " does not respond (" + e.getMessage() + ")");
        }
    }
}
