package io.fairlead.chaos.modelcheck;

import io.fairlead.chaos.modelcheck.Bounds.Event;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestVote;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable state of a small cluster: its members, the messages in flight and the remaining event budgets. Time is
 * not modelled: an election timeout may expire at any point, and a voter never rejects a candidate because of recent
 * contact with a leader.
 */
final class ClusterState {
    static final long NOW = 1_000_000L * CoreMember.MILLIS;
    private static final long MUCH_LATER = NOW + 10 * CoreMember.ELECTION_TIMEOUT;

    final MemberState[] members;
    final RaftMessage[] messages;
    final Bounds bounds;
    final @Nullable Path path;

    private final SafetyProperties properties;
    private final TransitionCache transitions;
    private final long[] messageHashes;

    /** The sequence of actions that leads to a state. */
    record Path(@Nullable Path before, Action action) {
        List<String> describeActions() {
            List<String> steps = new ArrayList<>();
            for (Path at = this; at != null; at = at.before()) {
                steps.add(0, at.action().toString());
            }
            return steps;
        }
    }

    private ClusterState(
            MemberState[] members,
            RaftMessage[] messages,
            long[] messageHashes,
            Bounds bounds,
            SafetyProperties properties,
            TransitionCache transitions,
            @Nullable Path path) {
        this.members = members;
        this.messages = messages;
        this.messageHashes = messageHashes;
        this.bounds = bounds;
        this.properties = properties;
        this.transitions = transitions;
        this.path = path;
    }

    /** Returns the state of a cluster whose members have just started for the first time. */
    static ClusterState initial(Bounds bounds) {
        List<Member> initialMembers = new ArrayList<>();
        for (long id = 1; id <= bounds.voters(); id++) {
            initialMembers.add(Member.of(id, "n" + id));
        }
        MemberState[] members = new MemberState[bounds.voters() + bounds.spares()];
        for (int i = 0; i < members.length; i++) {
            Configuration known = i < bounds.voters() ? Configuration.ofVoters(initialMembers) : Configuration.empty();
            members[i] = MemberState.initialState(i + 1, known);
        }
        return new ClusterState(
                members,
                new RaftMessage[0],
                new long[0],
                bounds,
                SafetyProperties.INITIAL,
                new TransitionCache(),
                null);
    }

    /** Returns the actions that are possible in this state. */
    List<Action> enabledActions() {
        List<Action> actions = new ArrayList<>();
        for (int i = 0; i < messages.length; i++) {
            if (members[(int) messages[i].to() - 1].up) {
                actions.add(new Action(Action.Kind.DELIVER, messages[i].to(), i, messages[i]));
                if (bounds.hasBudgetFor(Event.DUPLICATE)) {
                    actions.add(new Action(Action.Kind.DUPLICATE, messages[i].to(), i, messages[i]));
                }
            }
            if (bounds.hasBudgetFor(Event.DROP)) {
                actions.add(new Action(Action.Kind.DROP, messages[i].to(), i, messages[i]));
            }
        }
        for (MemberState member : members) {
            addEnabledActionsOfMember(member, actions);
        }
        return actions;
    }

    private void addEnabledActionsOfMember(MemberState member, List<Action> actions) {
        if (!member.up) {
            actions.add(new Action(Action.Kind.RESTART, member.id, 0, null));
            return;
        }
        if (member.pendingWrites > 0) {
            actions.add(new Action(Action.Kind.PERSIST, member.id, 0, null));
        }
        if (member.hasElectionTimer && bounds.hasBudgetFor(Event.TIMEOUT)) {
            actions.add(new Action(Action.Kind.TIMEOUT, member.id, 0, null));
        }
        if (bounds.hasBudgetFor(Event.CRASH)) {
            actions.add(new Action(Action.Kind.CRASH, member.id, 0, null));
            if (member.pendingWrites > 0) {
                actions.add(new Action(Action.Kind.CRASH, member.id, 1, null));
            }
        }
        if (!member.isLeader) {
            return;
        }
        if (bounds.hasBudgetFor(Event.HEARTBEAT)) {
            actions.add(new Action(Action.Kind.HEARTBEAT, member.id, 0, null));
        }
        if (bounds.hasBudgetFor(Event.PROPOSE)) {
            actions.add(new Action(Action.Kind.PROPOSE, member.id, 0, null));
        }
        if (bounds.hasBudgetFor(Event.CHANGE)) {
            actions.add(new Action(Action.Kind.REMOVE, member.id, 0, null));
            if (bounds.spares() > 0) {
                actions.add(new Action(Action.Kind.ADD, member.id, 0, null));
            }
        }
    }

    /** Returns the state that results from an action. */
    ClusterState stateAfterAction(Action action) {
        Path reached = new Path(path, action);
        try {
            return applyAction(action, reached);
        } catch (AssertionError | IllegalStateException violation) {
            throw new Explorer.Violation(reached, violation);
        }
    }

    private ClusterState applyAction(Action action, Path reached) {
        int index = (int) action.member() - 1;
        MemberState before = members[index];
        return switch (action.kind()) {
            case DELIVER ->
                applyInput(
                        before,
                        transitionCacheKey(action),
                        messageDeliveryInput(action),
                        withoutMessage(action.argument()),
                        bounds,
                        reached);
            case DUPLICATE ->
                applyInput(
                        before,
                        transitionCacheKey(action),
                        messageDeliveryInput(action),
                        this,
                        spendBudget(Event.DUPLICATE),
                        reached);
            case DROP -> {
                ClusterState less = withoutMessage(action.argument());
                yield new ClusterState(
                        members,
                        less.messages,
                        less.messageHashes,
                        spendBudget(Event.DROP),
                        properties,
                        transitions,
                        reached);
            }
            case TIMEOUT ->
                applyInput(
                        before,
                        transitionCacheKey(action),
                        ClusterState::fireNextTimer,
                        this,
                        spendBudget(Event.TIMEOUT),
                        reached);
            case HEARTBEAT ->
                applyInput(
                        before,
                        transitionCacheKey(action),
                        ClusterState::fireNextTimer,
                        this,
                        spendBudget(Event.HEARTBEAT),
                        reached);
            case PROPOSE ->
                applyInput(
                        before, transitionCacheKey(action), proposalInput(), this, spendBudget(Event.PROPOSE), reached);
            case REMOVE ->
                applyInput(
                        before,
                        transitionCacheKey(action),
                        membershipChangeInput(before, false),
                        this,
                        spendBudget(Event.CHANGE),
                        reached);
            case ADD ->
                applyInput(
                        before,
                        transitionCacheKey(action),
                        membershipChangeInput(before, true),
                        this,
                        spendBudget(Event.CHANGE),
                        reached);
            case PERSIST ->
                applyInput(before, transitionCacheKey(action), member -> member.persist(NOW), this, bounds, reached);
            case CRASH ->
                withMemberState(
                        transitions.stateAfterCrash(before, action.argument()),
                        this,
                        spendBudget(Event.CRASH),
                        reached);
            case RESTART -> withMemberState(transitions.stateAfterRestart(before), this, bounds, reached);
        };
    }

    private Bounds spendBudget(Event event) {
        return bounds.withBudgetDecremented(event);
    }

    /** Returns a cache key that uniquely identifies the input that an action gives to a member. */
    @SuppressWarnings("EnumOrdinal") // The ordinal is never stored outside this process.
    private long transitionCacheKey(Action action) {
        return switch (action.kind()) {
            case DELIVER, DUPLICATE -> messageHashes[action.argument()];
            case PROPOSE -> Event.PROPOSE.ordinal() * 100L + bounds.remainingBudget(Event.PROPOSE);
            default -> -1L - action.kind().ordinal();
        };
    }

    private static void fireNextTimer(CoreMember member) {
        long now = member.server().nextDeadlineNanos();
        member.processInput(now, core -> core.onTick(now));
    }

    private static Consumer<CoreMember> messageDeliveryInput(Action action) {
        RaftMessage message = java.util.Objects.requireNonNull(action.message());
        boolean vote = message instanceof RequestVote || message instanceof RequestPreVote;
        long now = vote ? MUCH_LATER : NOW;
        return member -> {
            RaftMessage sent = withSendTime(message, NOW + member.stepCount());
            member.processInput(now, core -> core.onMessage(sent, now));
        };
    }

    /**
     * Gives a leader's message a new send time, so that the follower never ignores it as outdated. An ignored message
     * is equivalent to a dropped one, which is explored separately.
     */
    private static RaftMessage withSendTime(RaftMessage message, long now) {
        if (message instanceof AppendEntries append) {
            return new AppendEntries(
                    append.from(),
                    append.to(),
                    append.term(),
                    append.prev(),
                    append.leaderCommit(),
                    append.readRound(),
                    now,
                    append.entries(),
                    append.terms());
        }
        if (message instanceof Heartbeat beat && beat.sentAtNanos() != 0) {
            return new Heartbeat(beat.from(), beat.to(), beat.term(), beat.commitIndex(), beat.readRound(), now);
        }
        return message;
    }

    private Consumer<CoreMember> proposalInput() {
        long value = bounds.remainingBudget(Event.PROPOSE);
        return member -> member.processInput(
                NOW,
                core -> core.propose(
                        Entry.proposal(
                                EntryKind.COMMAND,
                                9,
                                value,
                                ByteBuffer.allocate(8).putLong(0, value)),
                        NOW));
    }

    /** Returns an input that makes the leader remove the first other voter, or add a spare member as a voter. */
    private Consumer<CoreMember> membershipChangeInput(MemberState leader, boolean add) {
        List<Member> voters = new ArrayList<>();
        long skipped = add ? 0 : leader.id == 1 ? 2 : 1;
        for (Long id : leader.configuration.voters()) {
            if (id != skipped) {
                voters.add(Member.of(id, "n" + id));
            }
        }
        if (add) {
            long spare = bounds.voters() + 1L;
            if (!leader.configuration.isVoter(spare)) {
                voters.add(Member.of(spare, "n" + spare));
            }
        }
        Configuration target = Configuration.ofVoters(voters);
        return member -> member.processInput(NOW, core -> core.changeMembership(1, target, -1, NOW));
    }

    private ClusterState applyInput(
            MemberState memberState,
            long key,
            Consumer<CoreMember> input,
            ClusterState network,
            Bounds left,
            Path reached) {
        TransitionCache.Transition transition = transitions.getOrComputeTransition(memberState, key, input);
        return withMemberState(transition.after(), network.withSentMessages(transition), left, reached);
    }

    private ClusterState withMemberState(MemberState after, ClusterState network, Bounds left, Path reached) {
        MemberState[] all = members.clone();
        MemberState before = all[(int) after.id - 1];
        all[(int) after.id - 1] = after;
        return new ClusterState(
                all,
                network.messages,
                network.messageHashes,
                left,
                properties.checkTransition(all, before, after),
                transitions,
                reached);
    }

    private ClusterState withoutMessage(int position) {
        RaftMessage[] fewer = new RaftMessage[messages.length - 1];
        long[] remainingHashes = new long[fewer.length];
        for (int i = 0; i < fewer.length; i++) {
            fewer[i] = messages[i < position ? i : i + 1];
            remainingHashes[i] = messageHashes[i < position ? i : i + 1];
        }
        return new ClusterState(members, fewer, remainingHashes, bounds, properties, transitions, path);
    }

    /**
     * Returns this state with the messages of a transition added. In-flight messages are sorted by fingerprint, and
     * duplicates are kept once.
     */
    private ClusterState withSentMessages(TransitionCache.Transition transition) {
        ClusterState all = this;
        for (TransitionCache.SentMessage sent : transition.sent()) {
            int at = Arrays.binarySearch(all.messageHashes, sent.hash());
            boolean known = sent.message().to() <= members.length;
            if (at < 0 && known && all.messages.length < bounds.messages()) {
                all = all.insertMessage(-at - 1, sent.message(), sent.hash());
            }
        }
        return all;
    }

    private ClusterState insertMessage(int at, RaftMessage message, long hash) {
        RaftMessage[] more = Arrays.copyOf(messages, messages.length + 1);
        long[] extendedHashes = Arrays.copyOf(messageHashes, messageHashes.length + 1);
        System.arraycopy(messages, at, more, at + 1, messages.length - at);
        System.arraycopy(messageHashes, at, extendedHashes, at + 1, messageHashes.length - at);
        more[at] = message;
        extendedHashes[at] = hash;
        return new ClusterState(members, more, extendedHashes, bounds, properties, transitions, path);
    }

    /** Returns a hash of this state. States with equal hashes are treated as equivalent. */
    long fingerprint() {
        long hash = bounds.left() + 1;
        for (MemberState member : members) {
            hash = Fingerprint.mix(hash, member.fingerprint);
        }
        for (long element : messageHashes) {
            hash = Fingerprint.mix(hash, element);
        }
        return Fingerprint.mix(hash, properties.fingerprint());
    }
}
