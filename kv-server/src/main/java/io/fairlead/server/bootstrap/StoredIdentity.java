package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import io.fairlead.server.bootstrap.entry.DiskState;
import io.fairlead.server.bootstrap.entry.Ids;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the IDs in a data directory and whether they were used, and deletes unused ones. */
final class StoredIdentity {
    private StoredIdentity() {}

    /**
     * Describes a data directory.
     *
     * @param isAlone whether the options list no peers. Such a member keeps its IDs in any case, so its log is not read
     */
    static DiskState read(Path data, boolean isAlone) throws IOException {
        Optional<Ids> ids =
                MemberFile.read(NioDisk.readOnly(data)).map(file -> new Ids(file.clusterId(), file.memberId()));
        boolean hasPeerNames =
                ids.isPresent() && ClusterFile.read(data).hasPeerNames(ids.get().memberId());
        DiskState.Log log;
        if (!Files.exists(data.resolve("raft").resolve(Long.toString(DataDirectory.KV_GROUP)))) {
            log = DiskState.Log.MISSING;
        } else if (ids.isEmpty() || isAlone || hasPeerNames || !hasEmptyLog(Survivor.read(data))) {
            log = DiskState.Log.USED;
        } else {
            log = DiskState.Log.UNUSED;
        }
        Path marker = data.resolve(ClusterCreation.MARKER);
        return new DiskState(
                ids,
                log,
                hasPeerNames,
                Files.exists(data.resolve("kv")),
                Files.exists(marker)
                        ? Optional.of(Files.readString(marker, StandardCharsets.ISO_8859_1))
                        : Optional.empty());
    }

    private static boolean hasEmptyLog(Survivor member) {
        return member.groups().stream()
                .allMatch(group -> group.last().index() == 0
                        && group.repairState() == RepairState.UNVERIFIED
                        && group.corruption().isEmpty());
    }

    /** Deletes unused IDs and their empty log. After a crash, this can be repeated. */
    static void discardUnused(Path data) throws IOException {
        try (DisasterRecovery locked = DisasterRecovery.open(data)) {
            if (!hasEmptyLog(locked.survivor())) {
                return; // Another process has used the directory. Opening the node reports the other IDs.
            }
            Path discarded = data.resolve("raft.unused");
            if (Files.exists(data.resolve("raft"))) {
                DurableFiles.deleteTree(discarded);
                DurableFiles.move(data.resolve("raft"), discarded);
            }
            DurableFiles.deleteTree(discarded);
            DurableFiles.delete(data.resolve(ClusterFile.NAME));
            DurableFiles.delete(data.resolve("member"));
        }
    }
}
