package io.fairlead.chaos.modelcheck;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one member in the model checker. A consensus core cannot be copied, but it is deterministic,
 * so it is rebuilt by replaying its inputs since it started.
 */
final class MemberState {
    /** A linked list of all inputs since a member started, newest first. */
    record Inputs(@Nullable Inputs earlier, Consumer<CoreMember> newest) {}

    final long id;
    final boolean up;
    final long fingerprint;
    final long term;
    final boolean isLeader;
    final boolean hasElectionTimer;
    final long commit;
    final long[] log;
    final int pendingWrites;
    final Configuration configuration;
    final HardState hardState;
    final long[] durable;

    private final CoreDisk diskAtStart;
    private final @Nullable Inputs inputs;

    private MemberState(
            long id, CoreDisk diskAtStart, @Nullable Inputs inputs, @Nullable CoreMember member, CoreDisk disk) {
        this.id = id;
        this.diskAtStart = diskAtStart;
        this.inputs = inputs;
        this.hardState = disk.hardState();
        this.durable = collectLogTerms(disk.lastEntryId().index(), disk::entryIdAt);
        this.up = member != null;
        RaftServer server = member == null ? null : member.server();
        this.term = server == null ? 0 : server.term();
        this.isLeader = server != null && server.role().equals("LEADER");
        this.hasElectionTimer = server != null && !isLeader && server.nextDeadlineNanos() != Long.MAX_VALUE;
        this.commit = server == null ? 0 : server.commitIndex();
        this.log = server == null ? durable : collectLogTerms(server.lastIndex(), server::entryId);
        this.pendingWrites = member == null ? 0 : member.pendingWriteCount();
        this.configuration = server == null ? Configuration.empty() : server.configuration();
        long hash = Fingerprint.mix(Fingerprint.of(disk), id);
        if (member != null) {
            hash = Fingerprint.mix(hash, Fingerprint.of(server));
            hash = Fingerprint.mix(hash, Fingerprint.of(new ArrayList<>(member.pendingBatches())));
        }
        this.fingerprint = hash;
    }

    private interface Log {
        EntryId entryIdAt(long index);
    }

    private static long[] collectLogTerms(long last, Log log) {
        long[] terms = new long[(int) last + 1];
        for (int index = 1; index <= last; index++) {
            terms[index] = log.entryIdAt(index).term();
        }
        return terms;
    }

    /** Returns the state of a member that has just started with an empty disk. */
    static MemberState initialState(long id, Configuration initial) {
        return stoppedState(id, new CoreDisk(initial)).stateAfterStart();
    }

    private static MemberState stoppedState(long id, CoreDisk disk) {
        return new MemberState(id, disk, null, null, disk);
    }

    /** Rebuilds a running member in this state by replaying its inputs. The caller may modify the result. */
    CoreMember rebuildMember() {
        CoreMember member = new CoreMember(
                id, diskAtStart.copy(), CoreMember.smallServerSettings(id), ClusterState.NOW, ignored -> {});
        List<Consumer<CoreMember>> all = new ArrayList<>();
        for (Inputs element = inputs; element != null; element = element.earlier()) {
            all.add(element.newest());
        }
        for (int i = all.size() - 1; i >= 0; i--) {
            all.get(i).accept(member);
        }
        member.drainSentMessages();
        return member;
    }

    /** Returns the state of a member that was rebuilt from this state and has then processed {@code input}. */
    MemberState stateAfterInput(Consumer<CoreMember> input, CoreMember member) {
        return new MemberState(id, diskAtStart, new Inputs(inputs, input), member, member.disk());
    }

    /** Returns the state after a crash in which {@code writes} pending writes reached the disk. */
    MemberState stateAfterCrash(int writes) {
        CoreMember member = rebuildMember();
        for (int i = 0; i < writes; i++) {
            member.persistWithoutNotifying();
        }
        return stoppedState(id, member.disk());
    }

    /** Returns the state after the member has started from its disk. */
    MemberState stateAfterStart() {
        CoreMember member = new CoreMember(
                id, diskAtStart.copy(), CoreMember.smallServerSettings(id), ClusterState.NOW, ignored -> {});
        return new MemberState(id, diskAtStart, null, member, diskAtStart);
    }
}
