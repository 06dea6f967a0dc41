package io.fairlead.server.bootstrap.entry;

import io.fairlead.server.ClusterMember;
import java.util.List;
import java.util.Optional;

/**
 * The options that decide how a member enters its cluster.
 *
 * @param peers the other members in {@code --initial-cluster}
 * @param clusterId the ID that follows from {@code --initial-cluster} and the token
 * @param isJoining whether {@code --initial-cluster-state} is {@code existing}
 * @param seed the store that {@code source} describes, once its files have been read
 * @param earlierBackups why no empty cluster may be created: there are backups of an earlier one
 */
public record EntryOptions(
        ClusterMember self,
        List<ClusterMember> peers,
        long clusterId,
        boolean isJoining,
        Source source,
        Optional<Seed> seed,
        Optional<String> earlierBackups) {
    /** What a new cluster starts with. */
    public enum Source {
        NOTHING,
        ROOT_PASSWORD,
        /** A backup, with or without a new root password. */
        BACKUP
    }

    /** An initial store. Members with equal fingerprints build equal stores. */
    public record Seed(long clusterId, String fingerprint) {}

    public EntryOptions withSeed(Seed read) {
        return new EntryOptions(self, peers, clusterId, isJoining, source, Optional.of(read), earlierBackups);
    }

    /** Whether this member may help to create a cluster from a backup or a root password. */
    public boolean createsFromSeed() {
        return source != Source.NOTHING && !isJoining && objectionToCreation().isEmpty();
    }

    /** The IDs of this member in a cluster that was created with these options, and without a backup. */
    Ids derivedIds() {
        return new Ids(clusterId, self.id());
    }

    /** Restoring a backup is the remedy for the objection, so it is exempt. */
    Optional<String> objectionToCreation() {
        return source == Source.BACKUP ? Optional.empty() : earlierBackups;
    }
}
