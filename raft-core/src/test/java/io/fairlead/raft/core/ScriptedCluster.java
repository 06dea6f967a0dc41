package io.fairlead.raft.core;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RaftMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A cluster of real cores whose network, disks and clock are controlled by the test. Nothing happens on its own:
 * {@link #runUntilIdle} delivers the pending messages. Logs are written as rows of terms, as in the Raft paper.
 *
 * <pre>
 *   ScriptedCluster cluster = ScriptedCluster.of("""
 *           1: 1 1 | 2
 *           2: 1 1 |
 *           3 term=3 vote=3: 1 1 |
 *           4 learner: 1
 *           """);
 *   cluster.expireTimer(1).runUntilIdle();
 * </pre>
 *
 * <p>Entries before the bar are committed. The safety properties of figure 3 are checked after every step.
 */
final class ScriptedCluster {
    static final long MILLIS = 1_000_000;
    static final long TIMEOUT = 150 * MILLIS;
    static final long HEARTBEAT = 50 * MILLIS;

    private final TreeMap<Long, ScriptedMember> members = new TreeMap<>();
    private final ArrayDeque<RaftMessage> inTransit = new ArrayDeque<>();
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private final List<Predicate<RaftMessage>> dropRules = new ArrayList<>();
    private final List<Predicate<RaftMessage>> holdRules = new ArrayList<>();
    private final SplitMix random = new SplitMix(1);
    private final TreeMap<Long, EntryId> committed = new TreeMap<>();
    private final Map<Long, Long> leaderOfTerm = new TreeMap<>();
    private ServerSettings template =
            new ServerSettings(0, TIMEOUT, HEARTBEAT, 4096, 16, 1 << 20, 1 << 24, 1 << 20, 1 << 20);
    private long now = 1_000 * MILLIS;
    private long lastSequence;

    /**
     * All messages sent since the last {@link #clearSentMessages}, oldest first, whether or not they were delivered.
     */
    final List<RaftMessage> sent = new ArrayList<>();

    /** The messages that {@link #holdMessages} has delayed. */
    final List<RaftMessage> held = new ArrayList<>();

    private ScriptedCluster() {}

    /** Creates a cluster of members 1 to {@code voters}, with empty logs. */
    static ScriptedCluster of(int voters) {
        StringBuilder diagram = new StringBuilder();
        for (int id = 1; id <= voters; id++) {
            diagram.append(id).append(":\n");
        }
        return of(diagram.toString());
    }

    /** Creates a cluster in which member 1 is the leader, and its first entry is committed on all members. */
    static ScriptedCluster withLeader(int voters) {
        return of(voters).elect(1).runFor(HEARTBEAT);
    }

    /** Creates a cluster from a text diagram with one member per line, in the format of {@link ClusterDiagram}. */
    static ScriptedCluster of(String diagram) {
        return of(diagram, settings -> settings);
    }

    /** Creates a cluster from a text diagram, with modified settings. */
    static ScriptedCluster of(String diagram, UnaryOperator<ServerSettings> settings) {
        ScriptedCluster cluster = new ScriptedCluster();
        cluster.template = settings.apply(cluster.template);
        ClusterDiagram.parse(diagram).forEach(cluster::addMember);
        cluster.members.values().forEach(ScriptedMember::start);
        return cluster;
    }

    private void addMember(ClusterDiagram.Row row) {
        ScriptedMember member = new ScriptedMember(this, row.id(), row.configuration());
        for (long term : row.terms()) {
            long index = member.disk.size() + 1L;
            member.disk.put(index, newCommandEntry().stamp(term, index));
        }
        member.hardState = row.hardState();
        member.repairState = row.repairState();
        member.lostUpTo = row.lostUpTo();
        member.fresh = member.disk.isEmpty() && member.hardState.equals(HardState.INITIAL);
        members.put(row.id(), member);
    }

    /** Starts an empty member that is not in any configuration yet. */
    ScriptedCluster startNewMember(long id) {
        ClusterDiagram.parse(id + " outside:").forEach(this::addMember);
        member(id).start();
        return this;
    }

    ScriptedMember member(long id) {
        ScriptedMember member = members.get(id);
        if (member == null) {
            throw new AssertionError("there is no member " + id);
        }
        return member;
    }

    RaftServer raftServer(long id) {
        return member(id).server;
    }

    ServerSettings settingsForMember(long id) {
        return new ServerSettings(
                id,
                template.electionTimeoutNanos(),
                template.heartbeatIntervalNanos(),
                template.maxAppendBytes(),
                template.maxInflightMessages(),
                template.maxInflightBytes(),
                template.maxUncommittedBytes(),
                template.maxApplyBytes(),
                template.logCacheBytes());
    }

    long now() {
        return now;
    }

    long nextSeed() {
        return random.next();
    }

    /** Advances the clock to one member's next deadline, and ticks only that member. */
    ScriptedCluster expireTimer(long id) {
        while (!member(id).applyPaused && member(id).completeNextApplyBatch()) {}
        now = Math.max(now, raftServer(id).nextDeadlineNanos());
        return tick(id);
    }

    /** Lets one member handle its expired timers. */
    ScriptedCluster tick(long id) {
        member(id).runStep(core -> core.onTick(now));
        return this;
    }

    /** Advances the clock without ticking any member. */
    ScriptedCluster advanceClock(long nanos) {
        now += nanos;
        return this;
    }

    /** Runs the cluster for {@code nanos}, firing timers and delivering messages every millisecond. */
    ScriptedCluster runFor(long nanos) {
        for (long end = now + nanos; now < end; ) {
            now = Math.min(end, now + MILLIS);
            for (ScriptedMember member : members.values()) {
                if (member.up && member.server.nextDeadlineNanos() <= now) {
                    tick(member.id);
                }
            }
            runUntilIdle();
        }
        return this;
    }

    void recordAndQueueMessage(RaftMessage message) {
        sent.add(message);
        if (dropRules.stream().anyMatch(rule -> rule.test(message))) {
            return;
        }
        if (holdRules.stream().anyMatch(rule -> rule.test(message))) {
            held.add(message);
        } else {
            inTransit.add(message);
        }
    }

    void runLater(Runnable action) {
        deferred.add(action);
    }

    /** Drops all pending and future messages that match the rule. */
    ScriptedCluster dropMessages(Predicate<RaftMessage> rule) {
        dropRules.add(rule);
        inTransit.removeIf(rule);
        return this;
    }

    /** Delays all future messages that match the rule, until {@link #healNetwork} is called. */
    ScriptedCluster holdMessages(Predicate<RaftMessage> rule) {
        holdRules.add(rule);
        return this;
    }

    /** Cuts the link between two members. */
    ScriptedCluster cutLink(long first, long other) {
        return dropMessages(m -> (m.from() == first && m.to() == other) || (m.from() == other && m.to() == first));
    }

    /** Cuts a member off from all others. */
    ScriptedCluster isolate(long id) {
        return dropMessages(m -> m.from() == id || m.to() == id);
    }

    /** Stops dropping and delaying messages, and queues the delayed ones for delivery in order. */
    ScriptedCluster healNetwork() {
        dropRules.clear();
        holdRules.clear();
        inTransit.addAll(held);
        held.clear();
        return this;
    }

    /** Delivers one message immediately, ignoring the rules that drop or delay messages. */
    ScriptedCluster deliver(RaftMessage message) {
        ScriptedMember receiver = members.get(message.to());
        if (receiver != null && receiver.up) {
            receiver.runStep(core -> core.onMessage(message, now));
        }
        return this;
    }

    /** Delivers a follower's acknowledgment of the entries up to {@code index}, in the leader's current term. */
    ScriptedCluster deliverAppendAck(long follower, long leader, long index) {
        return deliver(new AppendEntriesReply(
                follower, leader, raftServer(leader).term(), true, index, EntryId.ZERO, 0, now, 0));
    }

    /** Delivers messages and completes pending I/O until only delayed or paused work is left. */
    ScriptedCluster runUntilIdle() {
        for (int steps = 0; ; steps++) {
            if (steps > 100_000) {
                throw new AssertionError("the cluster did not become idle within 100,000 steps");
            }
            RaftMessage next = inTransit.poll();
            if (next != null) {
                deliver(next);
            } else if (!completeNextTask()) {
                return this;
            }
        }
    }

    private boolean completeNextTask() {
        Runnable action = deferred.poll();
        if (action != null) {
            action.run();
            return true;
        }
        for (ScriptedMember member : members.values()) {
            if (member.up
                    && ((!member.diskPaused && member.completeNextDiskWrite())
                            || (!member.applyPaused && member.completeNextApplyBatch())
                            || (!member.snapshotsPaused && member.completeSnapshotFetch()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the messages of one type that were sent since the last {@link #clearSentMessages}. */
    <M extends RaftMessage> List<M> sentMessages(Class<M> kind) {
        return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns the recorded messages of one type that were sent to member {@code to}. */
    <M extends RaftMessage> List<M> sentMessages(Class<M> kind, long to) {
        return sentMessages(kind).stream().filter(message -> message.to() == to).toList();
    }

    ScriptedCluster clearSentMessages() {
        sent.clear();
        return this;
    }

    /** Makes a member the leader through a normal election. */
    ScriptedCluster elect(long id) {
        expireTimer(id).runUntilIdle();
        if (!raftServer(id).role().equals("LEADER")) {
            throw new AssertionError("member " + id + " was not elected\n" + this);
        }
        return this;
    }

    /** Proposes a command at a member. */
    ScriptedCluster propose(long id) {
        return propose(id, 8);
    }

    /** Proposes a command of the given size on a member. A rejection is recorded under {@link #lastSequence}. */
    ScriptedCluster propose(long id, int bytes) {
        Entry entry = Entry.proposal(EntryKind.COMMAND, id, ++lastSequence, ByteBuffer.allocate(bytes));
        member(id).runStep(core -> core.propose(entry, now));
        return this;
    }

    long lastProposalSequence() {
        return lastSequence;
    }

    private static Entry newCommandEntry() {
        return Entry.proposal(EntryKind.COMMAND, 0, 0, ByteBuffer.allocate(8));
    }

    ScriptedCluster startRead(long id, long readId) {
        member(id).runStep(core -> core.requestReadIndex(readId, now));
        return this;
    }

    ScriptedCluster transferLeadership(long from, long to) {
        member(from).runStep(core -> core.transferLeadership(100 + to, to, now));
        return this;
    }

    /** Requests a membership change on a member. The result is recorded under {@code changeId}. */
    ScriptedCluster changeMembership(long id, long changeId, Configuration target) {
        member(id).runStep(core -> core.changeMembership(changeId, target, -1, now));
        return this;
    }

    ScriptedCluster crash(long id) {
        member(id).crash();
        return this;
    }

    ScriptedCluster restart(long id) {
        member(id).crash();
        member(id).start();
        return this;
    }

    /** Formats a member's log as a row of terms, with a bar after the last entry that it knows to be committed. */
    String formatLog(long id) {
        RaftServer core = raftServer(id);
        StringBuilder row = new StringBuilder();
        if (core.firstIndex() > 1) {
            row.append("..").append(core.firstIndex() - 1);
        }
        for (long index = core.firstIndex(); index <= core.lastIndex(); index++) {
            row.append(row.isEmpty() ? "" : " ").append(core.entryId(index).term());
            if (index == core.commitIndex()) {
                row.append(" |");
            }
        }
        return row.toString();
    }

    /** The member that leads in the highest term, 0 if none does. */
    long leader() {
        long leader = 0;
        long term = -1;
        for (ScriptedMember member : members.values()) {
            if (member.up && member.server.role().equals("LEADER") && member.server.term() > term) {
                leader = member.id;
                term = member.server.term();
            }
        }
        return leader;
    }

    String role(long id) {
        return raftServer(id).role();
    }

    @Override
    public String toString() {
        StringBuilder diagram = new StringBuilder();
        for (ScriptedMember member : members.values()) {
            diagram.append(member.id)
                    .append(member.up ? " " : " down ")
                    .append(member.server.role())
                    .append(" term=")
                    .append(member.server.term())
                    .append(" leader=")
                    .append(member.server.leader())
                    .append(": ")
                    .append(formatLog(member.id))
                    .append(member.roles.isEmpty() ? "" : "   (" + member.roles.get(member.roles.size() - 1) + ")")
                    .append('\n');
        }
        return diagram.toString();
    }

    /** Checks Election Safety, Leader Completeness and State Machine Safety (figure 3 of the Raft paper). */
    void checkSafety(ScriptedMember member) {
        RaftServer core = member.server;
        if (core.role().equals("LEADER")) {
            Long other = leaderOfTerm.putIfAbsent(core.term(), member.id);
            if (other != null && other != member.id) {
                throw new AssertionError("two leaders in term " + core.term() + "\n" + this);
            }
            if (other == null && !committed.isEmpty() && committed.lastKey() > core.lastIndex()) {
                throw new AssertionError("leader " + member.id + " lacks committed entries\n" + this);
            }
        }
        for (long index = core.firstIndex(); index <= core.commitIndex(); index++) {
            EntryId id = core.entryId(index);
            EntryId known = committed.putIfAbsent(index, id);
            if (known != null && !known.equals(id)) {
                throw new AssertionError("both " + known + " and " + id + " are committed\n" + this);
            }
        }
    }
}
