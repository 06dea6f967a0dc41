package io.fairlead.chaos.firststart;

import static io.fairlead.chaos.firststart.Violation.check;

import io.fairlead.chaos.firststart.Violation.Rule;
import io.fairlead.store.firststart.FirstStartRules;
import io.fairlead.store.firststart.FirstStartRules.Action;
import io.fairlead.store.firststart.FirstStartRules.Decision;
import io.fairlead.store.firststart.FirstStartRules.Options;
import io.fairlead.store.firststart.FirstStartRules.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Three members of an in-process store, which carry out the decisions of {@link FirstStartRules}. Each decision is
 * written in a later step, so it may be based on replies that are outdated by then.
 *
 * @param backups the backup of each member; empty for none
 * @param isGrown whether member 0 starts alone, and the others only join it
 */
record StoreModel(String name, List<String> backups, boolean isGrown) implements Model<StoreModel.State> {
    private static final List<String> FIRST_ADDRESSES = List.of("a", "b", "c");

    /** The contents of a directory. */
    enum Contents {
        /** At most a new ID. */
        NOTHING,
        /** The initial store, before the first election. */
        SEEDED,
        /** The ID of an existing member. */
        RESUMING,
        JOINING,
        DATA
    }

    /**
     * A member's directory and process.
     *
     * @param newId the random ID that it has drawn, or will draw
     * @param history 0 before the first election
     * @param decided the decision that the process is about to write
     */
    record Member(
            long newId,
            long id,
            Contents contents,
            int history,
            Map<Long, String> members,
            boolean isRunning,
            List<String> alsoQueried,
            Optional<Decision> decided) {
        static Member empty(long newId) {
            return new Member(newId, newId, Contents.NOTHING, 0, Map.of(), false, List.of(), Optional.empty());
        }

        Member withProcess(boolean runs, List<String> queried, Optional<Decision> decision) {
            return new Member(newId, id, contents, history, members, runs, queried, decision);
        }

        Member stopped() {
            return withProcess(false, List.of(), Optional.empty());
        }

        Member with(long usedId, Contents stored, int newHistory, Map<Long, String> known) {
            return new Member(newId, usedId, stored, newHistory, known, isRunning, List.of(), Optional.empty());
        }
    }

    /**
     * A state of the model.
     *
     * @param mayFork whether a disk has gone back to a state in which it can elect the first leader
     * @param mayStall whether addresses were exchanged, or a disk was replaced between a decision and its write
     */
    record State(List<Member> members, List<String> addresses, int faultsLeft, boolean mayFork, boolean mayStall) {
        Member member(int index) {
            return members.get(index);
        }

        State with(int index, Member member) {
            return new State(Model.with(members, index, member), addresses, faultsLeft, mayFork, mayStall);
        }
    }

    static List<StoreModel> all() {
        return List.of(
                new StoreModel("store-plain", List.of("", "", ""), false),
                new StoreModel("store-one-backup", List.of("", "1f", ""), false),
                new StoreModel("store-grown", List.of("", "", ""), true));
    }

    /** The last digit of an ID shows which member has drawn it. */
    private static long ownerOf(long id) {
        return id % 10;
    }

    @Override
    public State initial(int faults) {
        List<Member> members =
                IntStream.range(0, SIZE).mapToObj(i -> Member.empty(10L + i)).toList();
        return new State(members, FIRST_ADDRESSES, faults, false, false);
    }

    private Options options(State state, int index) {
        String own = state.addresses().get(index);
        List<String> peers = (isGrown ? state.addresses().subList(0, 1) : FIRST_ADDRESSES)
                .stream().filter(address -> !address.equals(own)).toList();
        return new Options(own, peers, isGrown && index > 0, backups.get(index));
    }

    @Override
    public List<Step<State>> steps(State state) {
        List<Step<State>> steps = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            Member member = state.member(i);
            if (!member.isRunning()) {
                steps.add(new Step<>(
                        Kind.FAIR, i, "starts", state.with(i, member.withProcess(true, List.of(), Optional.empty()))));
            } else {
                steps.add(new Step<>(Kind.UNLUCKY, i, "crashes", state.with(i, member.stopped())));
                write(state, i, steps);
            }
        }
        for (int i = 0; i < SIZE; i++) {
            if (state.member(i).isRunning()) {
                elect(state, i, steps);
                lead(state, i, steps);
            }
        }
        for (int i = 0; i < SIZE; i++) {
            Member member = state.member(i);
            if (member.isRunning()
                    && member.contents() == Contents.NOTHING
                    && member.decided().isEmpty()) {
                query(state, i, steps);
            }
            if (state.faultsLeft() > 0) {
                injectFaults(state, i, steps);
            }
        }
        return steps;
    }

    private void query(State state, int index, List<Step<State>> steps) {
        Member member = state.member(index);
        Options options = options(state, index);
        int called = 0;
        int running = 0;
        for (int i = 0; i < SIZE; i++) {
            String address = state.addresses().get(i);
            called |= i != index
                            && (options.peers().contains(address)
                                    || member.alsoQueried().contains(address))
                    ? 1 << i
                    : 0;
            running |= state.member(i).isRunning() ? 1 << i : 0;
        }
        int firstLeader = IntStream.range(0, SIZE)
                .filter(i -> canLead(state, i))
                .findFirst()
                .orElse(-1);
        for (int leader = -1; leader < SIZE; leader++) {
            for (int reached = 0; reached < 1 << SIZE; reached++) {
                if ((reached & ~(called & running)) != 0 || (leader >= 0 && !canLead(state, leader))) {
                    continue;
                }
                SortedMap<String, Peer> replies = new TreeMap<>();
                SortedMap<String, String> failures = new TreeMap<>();
                for (int i = 0; i < SIZE; i++) {
                    if (Model.has(reached, i)) {
                        replies.put(state.addresses().get(i), replyOf(state, i, leader));
                    } else if (Model.has(called, i)) {
                        failures.put(state.addresses().get(i), "unreachable");
                    }
                }
                Decision decision = FirstStartRules.decide(options, member.newId(), replies, failures);
                checkDecision(state, index, decision, reached);
                Member next = decision.action() == Action.WAIT
                        ? member.withProcess(
                                true, List.copyOf(decision.members().values()), Optional.empty())
                        : member.withProcess(true, List.of(), Optional.of(decision));
                steps.add(new Step<>(
                        leader == firstLeader && reached == (called & running) ? Kind.FAIR : Kind.UNLUCKY,
                        index,
                        "queries and reaches " + replies.keySet() + ": " + decision.action(),
                        state.with(index, next)));
            }
        }
    }

    private static void checkDecision(State state, int index, Decision decision, int reached) {
        for (int i = 0; i < SIZE; i++) {
            Member other = state.member(i);
            check(
                    !Model.has(reached, i) || other.id() != decision.id(),
                    Rule.SHARED_ID,
                    index,
                    "takes the ID of a peer that has just replied");
            check(
                    i == index || other.id() != decision.id() || other.contents() != Contents.DATA,
                    Rule.SHARED_ID,
                    index,
                    "takes the ID of a peer that has its data");
        }
    }

    private Peer replyOf(State state, int index, int leader) {
        Member member = state.member(index);
        boolean follows = leader >= 0 && followersOf(state, leader).contains(index);
        return new Peer(
                member.id(),
                state.addresses().get(index),
                follows ? state.member(leader).id() : 0,
                member.contents() == Contents.SEEDED,
                member.members(),
                member.members().keySet(),
                member.contents() == Contents.NOTHING ? FirstStartRules.plan(options(state, index), Map.of()) : "");
    }

    /** The directory appears in one atomic step, so a crash leaves either nothing or all of it. */
    private void write(State state, int index, List<Step<State>> steps) {
        Member member = state.member(index);
        member.decided().ifPresent(decision -> {
            Member written = decision.action() == Action.CREATE
                    ? member.with(decision.id(), Contents.SEEDED, 0, decision.members())
                    : member.with(
                            decision.id(),
                            decision.action() == Action.JOIN ? Contents.JOINING : Contents.RESUMING,
                            0,
                            Map.of());
            for (long id : written.members().keySet()) {
                check(
                        backups.get((int) ownerOf(id)).equals(backups.get(index)),
                        Rule.WRONG_CONTENTS,
                        index,
                        "creates a store with a member that has another backup");
            }
            steps.add(new Step<>(Kind.FAIR, index, "writes its directory", state.with(index, written)));
        });
    }

    private void elect(State state, int index, List<Step<State>> steps) {
        Member candidate = state.member(index);
        if (candidate.contents() != Contents.SEEDED) {
            return;
        }
        int history =
                1 + state.members().stream().mapToInt(Member::history).max().orElse(0);
        State elected = state.with(index, candidate.with(candidate.id(), Contents.DATA, history, candidate.members()));
        if (candidate.members().size() == 1) {
            // Nothing can keep a member without peers from creating a second store.
            check(isGrown && index == 0, Rule.SECOND_CLUSTER, index, "creates a store without its peers");
            steps.add(new Step<>(Kind.FAIR, index, "elects itself", elected));
        }
        for (int i = 0; i < SIZE; i++) {
            Member voter = state.member(i);
            if (i != index
                    && voter.isRunning()
                    && voter.contents() == Contents.SEEDED
                    && candidate.members().containsKey(voter.id())) {
                check(history == 1 || state.mayFork(), Rule.SECOND_CLUSTER, index, "leads a second store");
                State next = elected.with(i, voter.with(voter.id(), Contents.DATA, history, candidate.members()));
                steps.add(new Step<>(Kind.FAIR, index, "wins the first election with m" + i, next));
            }
        }
    }

    private static void lead(State state, int index, List<Step<State>> steps) {
        if (!canLead(state, index)) {
            return;
        }
        Member leader = state.member(index);
        Map<Long, String> moved = new TreeMap<>(leader.members());
        followersOf(state, index)
                .forEach(i ->
                        moved.replace(state.member(i).id(), state.addresses().get(i)));
        steps.add(new Step<>(Kind.FAIR, index, "leads, and commits addresses", commit(state, index, moved)));
        for (int i = 0; i < SIZE; i++) {
            Member member = state.member(i);
            Map<Long, String> members = new TreeMap<>(leader.members());
            if (member.contents() == Contents.JOINING
                    && !members.containsValue(state.addresses().get(i))) {
                members.put(member.id(), state.addresses().get(i));
            }
            if (member.isRunning()
                    && member.contents() != Contents.NOTHING
                    && member.contents() != Contents.DATA
                    && members.containsKey(member.id())) {
                check(
                        ownerOf(member.id()) == i || state.mayStall(),
                        Rule.SHARED_ID,
                        i,
                        "receives data under the ID of another member");
                State next = state.with(i, member.with(member.id(), Contents.DATA, leader.history(), members));
                steps.add(new Step<>(Kind.FAIR, i, "receives the data", commit(next, index, members)));
            }
        }
    }

    private static State commit(State state, int leader, Map<Long, String> members) {
        State next = state;
        for (int i : followersOf(state, leader)) {
            Member member = state.member(i);
            next = next.with(i, member.with(member.id(), Contents.DATA, member.history(), members));
        }
        return next;
    }

    /** The running members that have the data of this member's store, including itself. */
    private static List<Integer> followersOf(State state, int leader) {
        return IntStream.range(0, SIZE)
                .filter(i -> state.member(i).isRunning()
                        && state.member(i).contents() == Contents.DATA
                        && state.member(i).history() == state.member(leader).history())
                .boxed()
                .toList();
    }

    /** A member that lacks a committed change of the members cannot be elected. */
    private static boolean canLead(State state, int index) {
        Member member = state.member(index);
        if (!member.isRunning() || member.contents() != Contents.DATA) {
            return false;
        }
        Set<Long> voters = member.members().keySet();
        return 2 * followersOf(state, index).size() > voters.size()
                && state.members().stream()
                        .noneMatch(other -> other.history() == member.history()
                                && other.members().size() > voters.size());
    }

    private static void injectFaults(State state, int index, List<Step<State>> steps) {
        Member member = state.member(index);
        // The number of faults that are left makes each new ID unique.
        replaceDisk(state, index, "is emptied", Member.empty(10L * (state.faultsLeft() + 1) + index), false, steps);
        if (member.contents() != Contents.NOTHING) {
            replaceDisk(state, index, "is rolled back to its new ID", Member.empty(member.newId()), true, steps);
        }
        if (member.contents() == Contents.DATA && member.id() == member.newId() && member.id() < 20) {
            Map<Long, String> first = new TreeMap<>(member.members());
            first.keySet().removeIf(id -> id >= 20);
            if (first.size() == SIZE) {
                Member seeded = member.with(member.id(), Contents.SEEDED, 0, first);
                replaceDisk(state, index, "is rolled back to before the election", seeded, true, steps);
            }
        }
        int other = (index + 1) % SIZE;
        List<String> addresses = new ArrayList<>(state.addresses());
        Collections.swap(addresses, index, other);
        List<Member> stopped = state.members().stream().map(Member::stopped).toList();
        State next = new State(stopped, List.copyOf(addresses), state.faultsLeft() - 1, state.mayFork(), true);
        steps.add(new Step<>(Kind.FAULT, index, "exchanges its address with m" + other, next));
    }

    private static void replaceDisk(
            State state, int index, String what, Member disk, boolean forks, List<Step<State>> steps) {
        boolean isDeciding =
                state.members().stream().anyMatch(each -> each.decided().isPresent());
        State next = new State(
                Model.with(state.members(), index, disk.stopped()),
                state.addresses(),
                state.faultsLeft() - 1,
                state.mayFork() || forks,
                state.mayStall() || isDeciding);
        steps.add(new Step<>(Kind.FAULT, index, what, next));
    }

    @Override
    public boolean mustComplete(State state) {
        if (state.mayStall() || state.mayFork() || backups.stream().distinct().count() > 1) {
            return false;
        }
        if (state.members().stream().allMatch(member -> member.contents() == Contents.NOTHING)) {
            return true;
        }
        // The others know only the address of the first member, which must not have started another store.
        Member first = state.members().stream()
                .filter(member -> member.contents() == Contents.DATA || member.contents() == Contents.SEEDED)
                .max((a, b) -> a.contents().compareTo(b.contents()))
                .orElse(state.member(0));
        if (isGrown && state.member(0).newId() != 10) {
            return false;
        }
        long usable = state.members().stream()
                .filter(member -> first.members().containsKey(member.id())
                        && (first.contents() == Contents.SEEDED || member.contents() == Contents.DATA))
                .count();
        return 2 * usable
                > state.members().stream()
                        .mapToInt(member -> member.members().size())
                        .max()
                        .orElse(0);
    }

    @Override
    public boolean isComplete(State state) {
        return followersOf(state, 0).size() == SIZE;
    }
}
