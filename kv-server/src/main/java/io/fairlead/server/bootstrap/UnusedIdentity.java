package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * IDs in a data directory under which the member has neither voted nor received an entry, because it never reached its
 * cluster. No other member relies on them, so they can be replaced.
 */
final class UnusedIdentity {
    private UnusedIdentity() {}

    /** Whether the IDs of an initialized directory are unused. Names of peers show a use even if the log is lost. */
    static boolean isIn(Path data) throws IOException {
        long self = MemberFile.read(NioDisk.readOnly(data)).orElseThrow().memberId();
        return !ClusterFile.read(data).hasPeerNames(self) && hasEmptyLog(Survivor.in(data));
    }

    private static boolean hasEmptyLog(Survivor member) {
        return member.groups().stream()
                .allMatch(group -> group.last().index() == 0
                        && group.standing() == Standing.UNPROVEN
                        && group.damage().isEmpty());
    }

    /** Deletes unused IDs and their empty log, unless they are the wanted ones. After a crash, this can be repeated. */
    static void discardUnless(Path data, MemberIdentity wanted) throws IOException {
        Optional<MemberFile> stored = MemberFile.read(NioDisk.readOnly(data));
        if (stored.isEmpty()
                || wanted.hasIds(stored.get().clusterId(), stored.get().memberId())) {
            return;
        }
        discard(data);
    }

    /** Deletes unused IDs and their empty log. */
    static void discard(Path data) throws IOException {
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
