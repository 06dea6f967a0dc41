package io.fairlead.server.bootstrap;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.raft.ClusterSeed;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.common.Hashes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Function;

/** Creates the data directories of a cluster that starts with a prepared store. */
public final class MemberSeeder {
    private static final SecureRandom RANDOM = new SecureRandom();

    private MemberSeeder() {}

    /** Derives the cluster ID from all that determines the store, so that members with different stores reject each other. */
    public static long deriveClusterId(Path backup, KvRestore.Terms terms, List<ClusterMember> all) throws IOException {
        if (Files.isDirectory(backup)) {
            throw new IOException(
                    backup + " is a data directory, not a backup file: restore all members in one command, or"
                            + " restore a single-member cluster");
        }
        String parameters = terms.revision() + " " + terms.skipped() + " " + terms.skipsToClock() + " "
                + ClusterMember.clusterId(all) + " " + FeatureLevel.SUPPORTED;
        try (InputStream file = Files.newInputStream(backup)) {
            MessageDigest sha256 = Hashes.sha256();
            file.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), sha256));
            return ByteBuffer.wrap(sha256.digest(parameters.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        }
    }

    /** Creates a data directory for each of {@code members}, in a cluster whose voters are {@code all}. */
    public static void seed(
            Path storeDirectory,
            List<ClusterMember> all,
            long clusterId,
            List<ClusterMember> members,
            Function<String, Path> directoryOf)
            throws IOException {
        List<Member> voters = all.stream()
                .map(member -> Member.of(member.id(), member.address()))
                .toList();
        ClusterSeed seed = new ClusterSeed(clusterId, ClusterMember.clusterId(all), voters, DataDirectory.KV_GROUP);
        KvStateMachine store = KvStateMachine.open(
                storeDirectory, KvOptions.forHeap(Runtime.getRuntime().maxMemory()));
        try (StateMachine.Snapshot snapshot = store.snapshot()) {
            for (ClusterMember member : members) {
                Path data = directoryOf.apply(member.name());
                DataDirectory.prepare(data);
                seed.initialize(data, member.id(), RANDOM.nextLong(), snapshot);
                DataDirectory.recordFeatureLevel(data, FeatureLevel.SUPPORTED);
            }
        } finally {
            store.close();
        }
    }
}
