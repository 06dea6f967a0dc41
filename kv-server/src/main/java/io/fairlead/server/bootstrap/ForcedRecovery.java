package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.CorruptStore;
import io.fairlead.kv.maintenance.RecoveryMarkers;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.server.Remedy;
import io.fairlead.server.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code --force-new-cluster}, before the data directory is opened. */
public final class ForcedRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedRecovery.class);

    private ForcedRecovery() {}

    /**
     * Makes the member the only one of its cluster, as etcd does. Scripts leave the flag set, so nothing changes for a
     * member that is alone already. The cluster gets a new ID, which keeps the old members out if they return.
     *
     * @throws StartException if the member's data cannot be used
     */
    public static void removeOtherMembers(Path path) {
        LOG.warn("--force-new-cluster removes all other members at every start, without checking whether they are"
                + " running or have newer data: remove the flag before you add members. The safer tool is"
                + " bin/force-new-cluster, which first reports what would be lost");
        if (!hasMember(path)) {
            return;
        }
        try (DisasterRecovery recovery = DisasterRecovery.open(path)) {
            Survivor survivor = recovery.survivor();
            String others = others(survivor, (configuration, id) -> true);
            if (others.isEmpty()) {
                return;
            }
            if (CorruptStore.isMarked(path)) {
                throw new StartException("--force-new-cluster: the store in " + path
                        + " is corrupt: use another surviving member, or restore a backup");
            }
            RecoveryMarkers.markForcedRecovery(path, survivor.clusterId());
            long clusterId = recovery.forceNewCluster(new SecureRandom()::nextLong);
            LOG.warn(
                    "forced a new cluster; writes that only the removed members had are lost. Stop these members, and"
                            + " add them again with empty data directories: removed={} cluster={} previous-cluster={}",
                    others,
                    Long.toHexString(clusterId),
                    Long.toHexString(survivor.clusterId()));
        } catch (IOException | InvalidConfigException e) {
            throw failure(e, path);
        }
    }

    /**
     * Lets only a sole voter start. Removing other voters requires the recovery tool.
     *
     * @throws StartException if the stored configuration has other voters; the message says how to remove them
     */
    public static void requireSoleVoter(Path path) {
        try {
            String lost = hasMember(path) ? others(Survivor.read(path), Configuration::isVoter) : "";
            if (!lost.isEmpty()) {
                throw new StartException("--force-new-cluster: other voting members are recorded in " + path
                        + ". If they are permanently lost, run 'bin/force-new-cluster " + path + " --lost " + lost
                        + "', which first reports what would be lost");
            }
        } catch (IOException e) {
            throw failure(e, path);
        }
    }

    /** In etcd's data directories, which the start rejects with advice, {@code member} is a directory. */
    private static boolean hasMember(Path path) {
        return Files.isRegularFile(path.resolve("member"));
    }

    private static String others(Survivor survivor, BiPredicate<Configuration, Long> filter) {
        return survivor.groups().stream()
                .map(Survivor.GroupState::configuration)
                .flatMap(configuration ->
                        configuration.members().stream().map(Member::id).filter(id -> filter.test(configuration, id)))
                .filter(id -> id != survivor.memberId())
                .distinct()
                .sorted()
                .map(Long::toHexString)
                .collect(Collectors.joining(","));
    }

    private static StartException failure(Exception cause, Path path) {
        return new StartException("--force-new-cluster: " + Remedy.describe(cause, path), cause);
    }
}
