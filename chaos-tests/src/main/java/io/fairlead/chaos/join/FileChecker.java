package io.fairlead.chaos.join;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the files that {@link FileMap}s receive, and those that remain on the disks (F1 to F3). */
final class FileChecker {
    private static final long SECONDS = 1_000_000_000;

    /** A leader keeps a snapshot for a minute after its transfer has stalled. Its clock may be slow. */
    private static final long CLEANUP_TIME = 80 * SECONDS;

    private record Checkpoint(long lastCommand, Map<String, ByteBuffer> files) {}

    private final SimCluster<?> cluster;
    private final StepCoverage coverage;
    private final Map<Long, Checkpoint> checkpoints = new HashMap<>();
    private final Set<ByteBuffer> states = new HashSet<>();

    FileChecker(SimCluster<?> cluster, StepCoverage coverage) {
        this.cluster = cluster;
        this.coverage = coverage;
    }

    void recordCheckpoint(long index, long lastCommand, Map<String, ByteBuffer> files) {
        checkpoints.putIfAbsent(index, new Checkpoint(lastCommand, files));
        coverage.addOutcome("checkpoint written");
    }

    void recordState(ByteBuffer state) {
        states.add(state.duplicate());
    }

    void checkState(long member, ByteBuffer state) {
        if (!states.contains(state)) {
            throw report("F1", "restored files are exact", "member " + member + " has a state that no member wrote");
        }
    }

    void checkTargetIsNew(long member, SnapshotFiles target) throws IOException {
        if (target.disk().exists(target.directory())) {
            throw report("F3", "no copy or temporary file stays", "member " + member + " still has " + target);
        }
    }

    void checkRestore(long member, long index, long durableIndex, Map<String, ByteBuffer> files) {
        Checkpoint written = checkpoints.get(index);
        if (written == null || !written.files().equals(files)) {
            throw report("F1", "restored files are exact", "member " + member + " got " + files + " for " + written);
        }
        if (durableIndex > 0 && durableIndex >= written.lastCommand()) {
            throw report(
                    "F2",
                    "an up-to-date state is not restored",
                    "member " + member + " has command " + durableIndex + " on disk, but restores snapshot " + index
                            + ", whose last command is " + written.lastCommand());
        }
        coverage.addOutcome("checkpoint restored");
    }

    /**
     * Runs the idle cluster until every member of the group has deleted the files that it no longer needs.
     * A removed member keeps its data as it is.
     *
     * @param snapshotsWereRequested whether a member may have a snapshot from {@code takeSnapshot()}, which it keeps
     */
    void awaitCleanup(Configuration configuration, boolean snapshotsWereRequested) {
        long deadline = cluster.scheduler().now() + CLEANUP_TIME;
        for (Member listed : configuration.members()) {
            SimMember<?> member = cluster.member(listed.id());
            List<String> left = unneededFiles(member, snapshotsWereRequested);
            while (!left.isEmpty()) {
                long now = cluster.scheduler().now();
                if (now > deadline || !cluster.runUntil(now + SECONDS / 4)) {
                    throw report(
                            "F3", "no copy or temporary file stays", "member " + member.id() + " still has " + left);
                }
                left = unneededFiles(member, snapshotsWereRequested);
            }
        }
    }

    private List<String> unneededFiles(SimMember<?> member, boolean snapshotsWereRequested) {
        StateMachine<?> machine = member.machine();
        if (machine == null) {
            return List.of();
        }
        Checkpoint latest =
                checkpoints.get(member.durableState().lastSnapshotEntryId().index());
        boolean needsContents = latest != null
                && (snapshotsWereRequested || machine.durableIndex() < Math.max(1, latest.lastCommand()));
        Set<String> paths = member.disk().fileSizesByPath().keySet();
        String metadata = paths.stream()
                .filter(path -> path.endsWith(".meta"))
                .findFirst()
                .orElse("none.meta");
        String needed = needsContents ? metadata.substring(0, metadata.lastIndexOf('.')) : metadata;
        return paths.stream()
                .filter(path -> path.contains("/staging/") || path.contains("/snapshot/"))
                .filter(path -> !path.startsWith(needed))
                .toList();
    }

    /** Fails the run directly, because a member with injected disk errors is allowed to stop with any exception. */
    private SafetyViolation report(String id, String name, String description) {
        SafetyViolation violation = new SafetyViolation(id, name, description);
        cluster.reportFailure(violation);
        return violation;
    }
}
