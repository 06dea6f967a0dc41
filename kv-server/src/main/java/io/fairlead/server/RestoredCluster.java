package io.fairlead.server;

import io.fairlead.kv.KvRestore;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.server.bootstrap.MemberSeeder;
import io.fairlead.server.bootstrap.TempDirectory;
import io.fairlead.server.settings.Program;
import io.fairlead.server.settings.ServerConfigParser;
import io.fairlead.server.settings.SettingSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Creates the data directories of a new cluster from a backup. Its members may differ from the original ones. */
public final class RestoredCluster {
    private static final SecureRandom RANDOM = new SecureRandom();

    private RestoredCluster() {}

    /**
     * Creates a data directory for each member, named after it. Start the members with the same options as for
     * bootstrapping a cluster.
     *
     * @param backup a backup file, or the data directory of a stopped etcd member
     * @param terms what to restore
     * @param initialCluster the value of {@code --initial-cluster}; empty for a single member
     * @param token the value of {@code --initial-cluster-token}
     * @param directory the parent of the data directories
     * @return the data directories
     * @throws StartException if the member list is invalid
     * @throws IOException if the backup is corrupt or has no such revision, or the disk fails
     */
    public static List<Path> restore(
            Path backup, KvRestore.Terms terms, String initialCluster, String token, Path directory)
            throws IOException {
        return restore(backup, terms, initialCluster, token, directory, changes -> {});
    }

    /**
     * Creates a data directory for each member, and reports progress.
     *
     * @param progress receives the number of key changes read so far
     * @return the data directories
     * @throws StartException if the member list is invalid
     * @throws IOException if the backup is corrupt or has no such revision, or the disk fails
     */
    public static List<Path> restore(
            Path backup,
            KvRestore.Terms terms,
            String initialCluster,
            String token,
            Path directory,
            LongConsumer progress)
            throws IOException {
        List<ClusterMember> all = parseMembers(initialCluster, token);
        List<Path> dataDirectories =
                all.stream().map(member -> directory.resolve(member.name())).toList();
        for (Path data : dataDirectories) {
            if (Files.exists(data)) {
                throw new IOException(data + " already exists: remove it or choose another directory");
            }
        }
        build(backup, terms, directory, all, RANDOM.nextLong(), all, directory::resolve, progress);
        return dataDirectories;
    }

    /**
     * Creates the data directory of one member. The others must be created from the same backup with the same
     * arguments. The cluster id is derived from these, so use another token to repeat a restore.
     *
     * @param name the member's name
     * @param data the data directory to create
     * @param progress receives the number of key changes read so far
     * @throws StartException if the member list is invalid
     * @throws IOException if the backup is corrupt or has no such revision, or the disk fails
     */
    public static void restoreMember(
            Path backup,
            KvRestore.Terms terms,
            String name,
            String initialCluster,
            String token,
            Path data,
            LongConsumer progress)
            throws IOException {
        List<ClusterMember> all = parseMembers(initialCluster, token);
        List<ClusterMember> own =
                all.stream().filter(member -> member.name().equals(name)).toList();
        if (own.isEmpty()) {
            throw new StartException("member '" + name + "' is not in --initial-cluster " + initialCluster
                    + ": set --name to the member whose data directory is to be restored");
        }
        if (Files.exists(data)) {
            throw new IOException(data + " already exists: remove it or choose another directory");
        }
        long clusterId = all.size() == 1 ? RANDOM.nextLong() : MemberSeeder.deriveClusterId(backup, terms, all);
        Path directory = Objects.requireNonNull(data.toAbsolutePath().getParent());
        build(backup, terms, directory, all, clusterId, own, member -> data, progress);
    }

    /** Builds the data directories in a temporary directory, and moves them into place when all are complete. */
    private static void build(
            Path backup,
            KvRestore.Terms terms,
            Path directory,
            List<ClusterMember> all,
            long clusterId,
            List<ClusterMember> members,
            Function<String, Path> targetOf,
            LongConsumer progress)
            throws IOException {
        try (TempDirectory temp = new TempDirectory(directory, ".restoring-")) {
            Path restored = temp.path().resolve("store");
            KvRestore.restore(backup, terms, restored, progress);
            MemberSeeder.seed(
                    restored, all, clusterId, members, name -> temp.path().resolve("member-" + name));
            for (ClusterMember member : members) {
                DurableFiles.move(temp.path().resolve("member-" + member.name()), targetOf.apply(member.name()));
            }
        }
    }

    private static List<ClusterMember> parseMembers(String initialCluster, String token) {
        String[] options = {"--initial-cluster", initialCluster, "--initial-cluster-token", token};
        return ServerConfigParser.readMembers(
                SettingSources.read(Program.KV_SERVER, options, Map.of(), new ArrayList<>())
                        .orElseThrow());
    }
}
