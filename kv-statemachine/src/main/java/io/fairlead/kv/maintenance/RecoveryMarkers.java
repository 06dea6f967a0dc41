package io.fairlead.kv.maintenance;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.SkipRevisionsRequest;
import io.fairlead.raft.RaftGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marker files in the data directory that record how the previous run ended. <b>Threads:</b> the one that starts or
 * stops a member.
 */
public final class RecoveryMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryMarkers.class);
    private static final String FORCED = "forced-recovery";
    private static final String CLEAN_STOP = "clean-stop";
    private static final int MAX_PROPOSALS = 30;

    private RecoveryMarkers() {}

    /** Records that the cluster is about to be replaced by one that may lack acknowledged writes. */
    public static void markForcedRecovery(Path data, long oldClusterId) throws IOException {
        DurableFiles.write(data.resolve(FORCED), Long.toString(oldClusterId));
    }

    /**
     * After a forced recovery, skips the revisions that lost writes may have had. This goes through the log, after all entries that
     * survived and before anything else is proposed, so that members that join later skip at the same place. Blocks.
     */
    public static void finishForcedRecovery(Path data, long clusterId, RaftGroup<KvResult> group) throws IOException {
        if (!Files.exists(data.resolve(FORCED))) {
            return;
        }
        if (read(data.resolve(FORCED)).orElse(clusterId) != clusterId) { // Otherwise the recovery was aborted.
            propose(
                    group,
                    KvCommand.Kind.RAISE_FEATURE_LEVEL,
                    RaiseFeatureLevelRequest.newBuilder()
                            .setLevel(FeatureLevel.SUPPORTED)
                            .build());
            KvResult skipped = propose(group, KvCommand.Kind.SKIP_REVISIONS, SkipRevisionsRequest.getDefaultInstance());
            LOG.info(
                    "revisions skipped after a forced recovery, so that none is used twice: revision={}",
                    skipped.revision());
        }
        DurableFiles.delete(data.resolve(FORCED));
    }

    /** Both commands may be applied twice. An attempt times out while a long log is replayed. */
    private static KvResult propose(RaftGroup<KvResult> group, KvCommand.Kind kind, MessageLite request)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            KvCommand.Origin now = new KvCommand.Origin(0, System.currentTimeMillis(), "", 0);
            try {
                return group.propose(KvCommand.encode(kind, now, request))
                        .toCompletableFuture()
                        .join();
            } catch (CompletionException e) {
                if (attempt == MAX_PROPOSALS) {
                    throw new IOException("cannot finish the forced recovery: " + e.getMessage(), e);
                }
            }
        }
    }

    /** Records that the store's files have everything that this member has served, and at least the log up to an index. */
    public static void markCleanStop(Path data, long appliedIndex) {
        try {
            DurableFiles.write(data.resolve(CLEAN_STOP), Long.toString(appliedIndex));
        } catch (IOException e) {
            LOG.warn(
                    "cannot record the clean stop; the next start may need a leader for local reads: {}", e.toString());
        }
    }

    /** The index of the previous run's clean stop; empty after a crash. Removes the mark, so that it does not outlive a crash of this run. */
    public static OptionalLong takeCleanStop(Path data) throws IOException {
        OptionalLong index = read(data.resolve(CLEAN_STOP));
        DurableFiles.delete(data.resolve(CLEAN_STOP));
        return index;
    }

    private static OptionalLong read(Path mark) throws IOException {
        try {
            return OptionalLong.of(Long.parseLong(Files.readString(mark, StandardCharsets.ISO_8859_1)));
        } catch (NoSuchFileException | NumberFormatException e) {
            return OptionalLong.empty(); // A crash has prevented or interrupted the write.
        }
    }
}
