package io.fairlead.server.members;

import java.util.Optional;

/** The query for the store from which a peer would start a new cluster. */
public final class InitialStoreQuery {
    /** The peer endpoint. It returns the store's fingerprint, which is empty if there is none, or {@link #STARTED}. */
    public static final String PATH = "/fairlead/initial-store";

    /** The response of a member whose cluster has had an election. */
    public static final String STARTED = "started";

    private InitialStoreQuery() {}

    /** Returns why a peer's response prevents the creation of a cluster from this store; empty if it agrees. */
    public static Optional<String> objection(String peer, String response, String fingerprint) {
        if (response.equals(fingerprint)) {
            return Optional.empty();
        }
        return Optional.of(peer
                + switch (response) {
                    case STARTED -> " belongs to an existing cluster, which this member joins when it has a leader";
                    case "" -> " has no usable --initial-backup-file or --initial-root-password-file";
                    default ->
                        " differs in --initial-backup-file, --initial-root-password-file, --bcrypt-cost,"
                                + " --initial-cluster or --initial-cluster-token (use the same on all members)";
                });
    }
}
