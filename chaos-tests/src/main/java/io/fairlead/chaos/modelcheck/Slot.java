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
final class Slot {
    /** A linked list of all inputs since a member started, newest first. */
    record Inputs(@Nullable Inputs earlier, Consumer<CoreMember> newest) {}

    final long id;
    final boolean up;
    final long fingerprint;
    final long term;
    final boolean leads;
    final boolean waits;
    final long commit;
    final long[] log;
    final int writing;
    final Configuration configuration;
    final HardState hardState;
    final long[] durable;

    private final CoreDisk diskAtStart;
    private final @Nullable Inputs inputs;

    private Slot(long id, CoreDisk diskAtStart, @Nullable Inputs inputs, @Nullable CoreMember member, CoreDisk disk) {
        this.id = id;
        this.diskAtStart = diskAtStart;
        this.inputs = inputs;
        this.hardState = disk.hardState();
        this.durable = terms(disk.last().index(), disk::id);
        this.up = member != null;
        RaftServer server = member == null ? null : member.server();
        this.term = server == null ? 0 : server.term();
        this.leads = server != null && server.role().equals("LEADER");
        this.waits = server != null && !leads && server.nextDeadlineNanos() != Long.MAX_VALUE;
        this.commit = server == null ? 0 : server.commitIndex();
        this.log = server == null ? durable : terms(server.lastIndex(), server::entryId);
        this.writing = member == null ? 0 : member.writing();
        this.configuration = server == null ? Configuration.empty() : server.configuration();
        long print = Fingerprint.mix(Fingerprint.of(disk), id);
        if (member != null) {
            print = Fingerprint.mix(print, Fingerprint.of(server));
            print = Fingerprint.mix(print, Fingerprint.of(new ArrayList<>(member.batches())));
        }
        this.fingerprint = print;
    }

    private interface Log {
        EntryId id(long index);
    }

    private static long[] terms(long last, Log log) {
        long[] terms = new long[(int) last + 1];
        for (int index = 1; index <= last; index++) {
            terms[index] = log.id(index).term();
        }
        return terms;
    }

    /** Returns the state of a member that has just started with an empty disk. */
    static Slot fresh(long id, Configuration initial) {
        return down(id, new CoreDisk(initial)).started();
    }

    private static Slot down(long id, CoreDisk disk) {
        return new Slot(id, disk, null, null, disk);
    }

    /** Rebuilds a running member in this state by replaying its inputs. The caller may modify the result. */
    CoreMember wake() {
        CoreMember member = new CoreMember(id, diskAtStart.copy(), CoreMember.settings(id), World.NOW, nobody -> {});
        List<Consumer<CoreMember>> all = new ArrayList<>();
        for (Inputs each = inputs; each != null; each = each.earlier()) {
            all.add(each.newest());
        }
        for (int i = all.size() - 1; i >= 0; i--) {
            all.get(i).accept(member);
        }
        member.takeSent();
        return member;
    }

    /** Returns the state of a member that was rebuilt from this state and has then processed {@code input}. */
    Slot after(Consumer<CoreMember> input, CoreMember become) {
        return new Slot(id, diskAtStart, new Inputs(inputs, input), become, become.disk());
    }

    /** Returns the state after a crash in which {@code writes} pending writes reached the disk. */
    Slot crashed(int writes) {
        CoreMember member = wake();
        for (int i = 0; i < writes; i++) {
            member.writeUnnoticed();
        }
        return down(id, member.disk());
    }

    /** Returns the state after the member has started from its disk. */
    Slot started() {
        CoreMember member = new CoreMember(id, diskAtStart.copy(), CoreMember.settings(id), World.NOW, nobody -> {});
        return new Slot(id, diskAtStart, null, member, diskAtStart);
    }
}
