package io.fairlead.chaos.firststart;

import static io.fairlead.chaos.firststart.Violation.check;

import io.fairlead.chaos.firststart.ServerSetup.Origin;
import io.fairlead.chaos.firststart.ServerState.Cluster;
import io.fairlead.chaos.firststart.ServerState.Disk;
import io.fairlead.chaos.firststart.ServerState.Listed;
import io.fairlead.chaos.firststart.ServerState.Log;
import io.fairlead.chaos.firststart.ServerState.Run;
import io.fairlead.chaos.firststart.Violation.Rule;
import io.fairlead.raft.message.RepairState;
import io.fairlead.server.bootstrap.entry.Entry;
import io.fairlead.server.bootstrap.entry.Entry.Action;
import io.fairlead.server.bootstrap.entry.Entry.RollCallRole;
import io.fairlead.server.bootstrap.entry.EntryOptions;
import io.fairlead.server.bootstrap.entry.EntryOptions.Source;
import io.fairlead.server.bootstrap.entry.EntryRules;
import io.fairlead.server.bootstrap.entry.Ids;
import io.fairlead.server.members.JoinInfo;
import io.fairlead.server.members.PeerReply;
import io.fairlead.server.members.PeerSurvey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Three servers, which carry out the decisions of {@link EntryRules} in the same order as {@code ClusterSearch}. */
record ServerModel(ServerSetup setup) implements Model<ServerState> {
    private static final List<Integer> FIRST_ADDRESSES = List.of(0, 1, 2);

    /** One outcome of querying the peers. */
    private record Query(Kind kind, String what, PeerSurvey survey) {
        boolean reachesLeader() {
            return survey.replies().stream().anyMatch(PeerReply::hasLeader);
        }
    }

    static List<ServerModel> all() {
        return ServerSetup.ALL.stream().map(ServerModel::new).toList();
    }

    @Override
    public String name() {
        return setup.name();
    }

    @Override
    public ServerState initial(int faults) {
        List<Disk> disks = IntStream.range(0, SIZE).mapToObj(this::initialDisk).toList();
        int backups = setup.origin() == Origin.GROWN ? setup.guarded() : 0;
        return new ServerState(
                disks, Collections.nCopies(SIZE, Optional.empty()), FIRST_ADDRESSES, backups, faults, false, false);
    }

    private Disk initialDisk(int member) {
        if (setup.origin() == Origin.RESTORED) {
            Ids ids = new Ids(ServerSetup.RESTORED_CLUSTER_ID, ServerSetup.idAt(member));
            return seeded(ids, Source.BACKUP, FIRST_ADDRESSES);
        }
        if (setup.origin() == Origin.EMPTY || member == 2) {
            return Disk.EMPTY;
        }
        long founder = ServerSetup.idAt(0);
        List<Listed> members = List.of(new Listed(founder, 0, 0, 0), new Listed(11, 1, 1, 1), new Listed(12, 2, 2, -1));
        Cluster grown = new Cluster(1, ServerSetup.CLUSTER_ID + founder, Source.NOTHING, members);
        Ids ids = new Ids(grown.clusterId(), members.get(member).id());
        return Disk.EMPTY.withIds(Optional.of(ids), Log.EMPTY).with(Log.DATA, grown);
    }

    private static Disk seeded(Ids ids, Source contents, List<Integer> addresses) {
        return Disk.EMPTY
                .withIds(Optional.of(ids), Log.EMPTY)
                .with(Log.SEEDED, newCluster(ids.clusterId(), contents, addresses));
    }

    private static Cluster newCluster(long clusterId, Source contents, List<Integer> addresses) {
        List<Listed> members = FIRST_ADDRESSES.stream()
                .map(address -> new Listed(ServerSetup.idAt(address), address, addresses.indexOf(address), -1))
                .toList();
        return new Cluster(0, clusterId, contents, members);
    }

    @Override
    public List<Step<ServerState>> steps(ServerState state) {
        List<Step<ServerState>> steps = new ArrayList<>();
        for (int member = 0; member < SIZE; member++) {
            if (state.isRunning(member)) {
                Disk disk = state.disk(member);
                boolean mustRestart = disk.built().isPresent() && disk.log() == Log.EMPTY;
                steps.add(new Step<>(
                        mustRestart ? Kind.FAIR : Kind.UNLUCKY, member, "stops", state.stopped(member, disk)));
            } else {
                start(state, member, steps);
            }
        }
        for (int member = 0; member < SIZE; member++) {
            if (state.isRunning(member)) {
                search(state, member, steps);
                callRoll(state, member, steps);
                elect(state, member, steps);
                lead(state, member, steps);
            }
            if (state.faultsLeft() > 0) {
                injectFaults(state, member, steps);
            }
        }
        return steps;
    }

    // ---------------------------------------------------------------------------------- the server's own steps

    private void start(ServerState state, int member, List<Step<ServerState>> steps) {
        Disk disk = state.disk(member);
        if (disk.built().isPresent()) {
            install(state, member, steps);
            return;
        }
        boolean seesBackups = Model.has(state.backups(), member);
        EntryOptions options = setup.options(member, state.addresses(), seesBackups);
        boolean isSearching = EntryRules.needsPeers(options, disk.asRead());
        for (Query query : isSearching ? queries(state, member) : List.of(new Query(Kind.FAIR, "", PeerSurvey.NONE))) {
            Entry entry = EntryRules.decide(options, disk.asRead(), query.survey());
            if (isSearching && entry.action() == Action.WAIT && options.createsFromSeed()) {
                entry = EntryRules.decide(options.withSeed(setup.seed(member)), disk.asRead(), query.survey());
            }
            if (entry.action() == Action.REFUSE) {
                continue;
            }
            checkNotRunning(entry, member, query);
            List<Disk> writes = prepare(disk, member, entry);
            for (Disk written : writes) {
                steps.add(new Step<>(Kind.UNLUCKY, member, "crashes while it starts", state.stopped(member, written)));
            }
            Disk opened = writes.get(writes.size() - 1);
            Run run = new Run(essentials(entry), isSearching, entry.acceptsData(), seesBackups);
            ServerState next = state.with(member, opened, Optional.of(run));
            if (setup.isAlone(member) && opened.log() == Log.EMPTY && entry.rollCall() == RollCallRole.CALLS) {
                next = createAlone(next, member);
            }
            steps.add(new Step<>(query.kind(), member, "starts" + query.what() + ": " + entry.action(), next));
        }
    }

    /** Returns the disk after each write of a start. */
    private List<Disk> prepare(Disk stored, int member, Entry entry) {
        List<Disk> writes = new ArrayList<>();
        Disk disk = stored;
        if (entry.action() != Action.RESUME && setup.sources().get(member) != Source.NOTHING) {
            disk = disk.withFiles(Optional.of(""), Optional.empty());
            writes.add(disk);
        }
        if (!disk.ids().equals(Optional.of(entry.ids()))) {
            checkUnused(disk, member);
            writes.add(disk.withIds(disk.ids(), Log.MISSING));
            writes.add(disk.withIds(Optional.empty(), Log.MISSING));
            disk = disk.withIds(Optional.of(entry.ids()), Log.MISSING);
            writes.add(disk);
        }
        writes.add(disk.log() == Log.MISSING ? disk.withIds(disk.ids(), Log.EMPTY) : disk);
        return writes;
    }

    private static void install(ServerState state, int member, List<Step<ServerState>> steps) {
        Disk disk = state.disk(member);
        Disk installed = disk;
        if (!disk.asRead().isUsed()) {
            checkUnused(disk, member);
            ServerState discarded = state.stopped(member, disk.withIds(Optional.empty(), Log.MISSING));
            steps.add(new Step<>(Kind.UNLUCKY, member, "crashes while it installs the store", discarded));
            installed = disk.built().orElseThrow();
        }
        ServerState next = state.stopped(member, installed.withFiles(disk.marker(), Optional.empty()));
        steps.add(new Step<>(Kind.FAIR, member, "installs the store, unless it has data", next));
    }

    private void search(ServerState state, int member, List<Step<ServerState>> steps) {
        Run run = state.runs().get(member).orElseThrow();
        Disk disk = state.disk(member);
        if (!run.isSearching()) {
            return;
        }
        EntryOptions options = setup.options(member, state.addresses(), run.hasSeenBackups());
        if (run.entry().action() != Action.JOIN && options.createsFromSeed()) {
            options = options.withSeed(setup.seed(member));
        }
        boolean isCalledByLeader = IntStream.range(0, SIZE)
                .anyMatch(peer ->
                        hasQuorum(state, peer) && placeOf(state, member, peer).isPresent());
        for (Query query : queries(state, member)) {
            Entry latest = EntryRules.decide(options, disk.asRead(), query.survey());
            checkNotRunning(latest, member, query);
            // A leader that reaches this member can also be queried by it.
            EntryRules.Step step =
                    EntryRules.nextStep(run.entry(), latest, query.survey(), isCalledByLeader && query.reachesLeader());
            Entry entry = essentials(EntryRules.update(run.entry(), latest));
            boolean accepts = run.acceptsData() || step == EntryRules.Step.ACCEPT_DATA;
            ServerState next = switch (step) {
                case CONTINUE, ACCEPT_DATA ->
                    state.with(member, disk, Optional.of(new Run(entry, true, accepts, run.hasSeenBackups())));
                case RESTART, STOP -> state.stopped(member, disk);
                case BUILD -> build(state, member, latest, steps);
            };
            steps.add(new Step<>(query.kind(), member, "queries" + query.what() + ": " + step, next));
        }
    }

    private ServerState build(ServerState state, int member, Entry entry, List<Step<ServerState>> steps) {
        check(
                state.disks().stream().noneMatch(Disk::showsCluster),
                Rule.SECOND_CLUSTER,
                member,
                "builds an initial store, although a peer's disk shows that the cluster exists");
        Disk marked = state.disk(member).withFiles(Optional.of(entry.fingerprint()), Optional.empty());
        steps.add(new Step<>(Kind.UNLUCKY, member, "crashes while it builds the store", state.stopped(member, marked)));
        Disk store = seeded(entry.ids(), setup.sources().get(member), state.addresses());
        Disk built = marked.withFiles(marked.marker(), Optional.of(store));
        Run run = state.runs().get(member).orElseThrow();
        Run lingering = new Run(run.entry(), false, run.acceptsData(), run.hasSeenBackups());
        steps.add(new Step<>(
                Kind.UNLUCKY,
                member,
                "builds the store, and is slow to restart",
                state.with(member, built, Optional.of(lingering))));
        return state.stopped(member, built);
    }

    /** Leaves out what later steps do not depend on, so that equal states are recognized. */
    private static Entry essentials(Entry entry) {
        Action action = entry.action() == Action.CREATE ? Action.WAIT : entry.action();
        return new Entry(action, entry.ids(), entry.rollCall(), Map.of(), entry.fingerprint(), "");
    }

    private static void checkUnused(Disk disk, int member) {
        check(
                !disk.hasPeerNames() && (disk.log() == Log.MISSING || disk.log() == Log.EMPTY),
                Rule.DISCARDED_ID,
                member,
                "replaces IDs that it has used");
    }

    private static void checkNotRunning(Entry entry, int member, Query query) {
        for (PeerReply peer : query.survey().replies()) {
            check(
                    entry.action() == Action.REFUSE
                            || peer.appliedIndex() == 0
                            || !entry.ids().equals(new Ids(peer.clusterId(), peer.memberId())),
                    Rule.SHARED_ID,
                    member,
                    "takes the ID of a peer that has just replied");
        }
    }

    // ---------------------------------------------------------------------------------- the peers' replies

    private static List<Query> queries(ServerState state, int member) {
        int running = 0;
        boolean anyQuorum = false;
        for (int peer = 0; peer < SIZE; peer++) {
            running |= peer != member && state.isRunning(peer) ? 1 << peer : 0;
            anyQuorum |= hasQuorum(state, peer);
        }
        List<Query> queries = new ArrayList<>();
        for (int reached = running; reached >= 0; reached--) {
            if ((reached & ~running) == 0) {
                queries.add(query(state, member, reached, true, reached == running ? Kind.FAIR : Kind.UNLUCKY));
                if (anyQuorum && reached != 0) {
                    queries.add(query(state, member, reached, false, Kind.UNLUCKY));
                }
            }
        }
        return queries;
    }

    private static Query query(ServerState state, int member, int reached, boolean isElected, Kind kind) {
        List<PeerReply> replies = new ArrayList<>();
        Map<String, String> failures = new TreeMap<>();
        StringBuilder what = new StringBuilder(reached == 0 ? " and reaches no peer" : " and reaches");
        for (int peer = 0; peer < SIZE; peer++) {
            if (Model.has(reached, peer)) {
                replies.add(replyOf(state, peer, isElected && hasQuorum(state, peer)));
                what.append(" m").append(peer);
            } else if (peer != member) {
                failures.put("m" + peer, "unreachable");
            }
        }
        return new Query(kind, what + (isElected ? "" : " during an election"), new PeerSurvey(replies, failures));
    }

    private static PeerReply replyOf(ServerState state, int peer, boolean hasLeader) {
        Disk disk = state.disk(peer);
        Entry entry = state.runs().get(peer).orElseThrow().entry();
        List<Listed> listed = disk.cluster()
                .map(Cluster::members)
                .orElseGet(() -> entry.rollCall() == RollCallRole.CALLS
                        ? newCluster(0, Source.NOTHING, state.addresses()).members()
                        : List.of());
        Map<Long, List<String>> urls = new TreeMap<>();
        Map<Long, String> names = new TreeMap<>();
        for (Listed each : listed) {
            urls.put(each.id(), List.of(ServerSetup.urlOf(each.address())));
            int name = each.id() == entry.ids().memberId() ? peer : each.name();
            if (name >= 0) {
                names.put(each.id(), "m" + name);
            }
        }
        long index = disk.log() == Log.DATA ? 2 + names.size() : disk.log() == Log.SEEDED ? 1 : 0;
        RepairState repairState = switch (disk.log()) {
            case MISSING, EMPTY, SEEDED -> RepairState.UNVERIFIED;
            case CALLED, DATA -> RepairState.INTACT;
            case LOST -> RepairState.IN_DOUBT;
        };
        return new PeerReply(
                "m" + peer,
                entry.ids().memberId(),
                new JoinInfo(entry.ids().clusterId(), urls, names),
                hasLeader,
                index,
                true,
                EntryRules.describe(entry, index, Math.min(index, 2), repairState));
    }

    // ---------------------------------------------------------------------------------- consensus

    private static void callRoll(ServerState state, int member, List<Step<ServerState>> steps) {
        Run run = state.runs().get(member).orElseThrow();
        long clusterId = run.entry().ids().clusterId();
        boolean areAllEmpty = IntStream.range(0, SIZE)
                .allMatch(voter -> state.runs()
                                .get(voter)
                                .map(Run::entry)
                                .filter(entry -> entry.rollCall() != RollCallRole.ABSTAINS)
                                .map(Entry::ids)
                                .equals(Optional.of(new Ids(
                                        clusterId,
                                        ServerSetup.idAt(state.addresses().get(voter)))))
                        && (state.disk(voter).log() == Log.EMPTY
                                || state.disk(voter).log() == Log.CALLED));
        if (areAllEmpty && state.disk(member).log() == Log.EMPTY && run.entry().rollCall() == RollCallRole.CALLS) {
            Cluster cluster = newCluster(clusterId, Source.NOTHING, state.addresses());
            steps.add(new Step<>(
                    Kind.FAIR, member, "completes its roll call", store(state, member, Log.CALLED, cluster)));
        }
    }

    private void elect(ServerState state, int member, List<Step<ServerState>> steps) {
        Disk disk = state.disk(member);
        if (disk.log() != Log.CALLED && disk.log() != Log.SEEDED) {
            return;
        }
        for (int voter = member + 1; voter < SIZE; voter++) {
            if (state.isRunning(voter)
                    && state.disk(voter).log() == disk.log()
                    && placeOf(state, voter, member).isPresent()) {
                Cluster cluster = disk.cluster().orElseThrow();
                check(
                        state.mayFork() || state.disks().stream().noneMatch(each -> each.history() > 0),
                        Rule.SECOND_CLUSTER,
                        member,
                        "is the first leader of a second cluster");
                for (int each = 0; each < SIZE; each++) {
                    checkContents(state, each, cluster.contents());
                }
                Cluster elected = cluster.with(newHistory(state), cluster.members());
                ServerState next = receive(receive(state, member, elected), voter, elected);
                steps.add(new Step<>(Kind.FAIR, member, "wins the first election with m" + voter, next));
            }
        }
    }

    /** Nothing can keep a member that lists only itself from creating a second cluster. */
    private ServerState createAlone(ServerState state, int member) {
        checkContents(state, member, Source.NOTHING);
        Ids ids = state.disk(member).ids().orElseThrow();
        check(!state.disk(member).hasPeerNames(), Rule.SECOND_CLUSTER, member, "starts again, although it knows peers");
        Listed self = new Listed(ids.memberId(), state.addresses().get(member), member, member);
        return receive(state, member, new Cluster(newHistory(state), ids.clusterId(), Source.NOTHING, List.of(self)));
    }

    private void checkContents(ServerState state, int member, Source contents) {
        Source requested = setup.sources().get(member);
        check(
                requested == Source.NOTHING || requested == contents,
                Rule.WRONG_CONTENTS,
                member,
                "is in a new cluster without its " + requested);
        check(
                contents == Source.BACKUP || !Model.has(state.backups(), member) || state.mayFork(),
                Rule.EMPTY_BESIDE_BACKUPS,
                member,
                "is in a new empty cluster");
    }

    private static int newHistory(ServerState state) {
        return 1 + state.disks().stream().mapToInt(Disk::history).max().orElse(0);
    }

    /** The steps of a member that may be the leader. */
    private void lead(ServerState state, int leader, List<Step<ServerState>> steps) {
        if (!hasQuorum(state, leader)) {
            return;
        }
        Cluster cluster = state.disk(leader).cluster().orElseThrow();
        List<Listed> named = new ArrayList<>(cluster.members());
        List<Listed> moved = new ArrayList<>(cluster.members());
        List<Integer> followers = followersOf(state, leader);
        for (int member : followers) {
            Listed place =
                    cluster.member(state.disk(member).ids().orElseThrow()).orElseThrow();
            int index = cluster.members().indexOf(place);
            named.set(index, new Listed(place.id(), place.address(), place.owner(), member));
            if (member == leader) {
                moved.set(index, new Listed(place.id(), state.addresses().get(leader), place.owner(), place.name()));
            }
        }
        // A member that lacks committed entries cannot be elected.
        if (followers.stream().anyMatch(member -> countNames(state.disk(member)) > countNames(state.disk(leader)))) {
            return;
        }
        steps.add(new Step<>(Kind.UNLUCKY, leader, "leads, and commits its address", commit(state, leader, moved)));
        if (followers.stream()
                .noneMatch(member ->
                        member < leader && countNames(state.disk(member)) == countNames(state.disk(leader)))) {
            steps.add(new Step<>(Kind.FAIR, leader, "leads, and commits names", commit(state, leader, named)));
        }
        for (int member = 0; member < SIZE; member++) {
            Optional<Listed> place = placeOf(state, member, leader);
            if (place.isPresent()
                    && state.disk(member).log() != Log.DATA
                    && (state.disk(member).history() == 0 || state.disk(member).history() == cluster.history())
                    && state.runs().get(member).filter(Run::acceptsData).isPresent()) {
                check(
                        place.get().owner() == member || state.mayConfuseIds(),
                        Rule.SHARED_ID,
                        member,
                        "receives data under the ID of m" + place.get().owner());
                steps.add(new Step<>(Kind.FAIR, member, "receives the data", receive(state, member, cluster)));
            }
        }
    }

    private static long countNames(Disk disk) {
        return disk.cluster().orElseThrow().members().stream()
                .filter(member -> member.name() >= 0)
                .count();
    }

    private static ServerState commit(ServerState state, int leader, List<Listed> members) {
        Cluster cluster = state.disk(leader).cluster().orElseThrow();
        ServerState next = state;
        for (int member : followersOf(state, leader)) {
            next = store(next, member, Log.DATA, cluster.with(cluster.history(), List.copyOf(members)));
        }
        return next;
    }

    private ServerState receive(ServerState state, int member, Cluster cluster) {
        return store(state, member, Log.DATA, cluster).withBackups(setup.guarded() & (1 << member));
    }

    private static ServerState store(ServerState state, int member, Log log, Cluster cluster) {
        Entry entry = state.runs().get(member).orElseThrow().entry();
        // How a member with data has started makes no difference any more.
        Entry kept =
                log == Log.DATA ? new Entry(Action.RESUME, entry.ids(), RollCallRole.REPLIES, Map.of(), "", "") : entry;
        return state.with(
                member, state.disk(member).with(log, cluster), Optional.of(new Run(kept, false, true, false)));
    }

    /** The entry that the list of {@code other} has for the IDs of {@code member}. */
    private static Optional<Listed> placeOf(ServerState state, int member, int other) {
        Optional<Ids> ids = state.disk(member).ids();
        return ids.isEmpty() || ids.equals(state.disk(other).ids())
                ? Optional.empty()
                : state.disk(other).cluster().flatMap(cluster -> cluster.member(ids.get()));
    }

    /** The running members that have the data of this member's cluster, including itself. */
    private static List<Integer> followersOf(ServerState state, int leader) {
        List<Integer> followers = new ArrayList<>();
        for (int member = 0; member < SIZE; member++) {
            if (state.isRunning(member)
                    && state.disk(member).log() == Log.DATA
                    && state.disk(member).history() == state.disk(leader).history()) {
                followers.add(member);
            }
        }
        return followers;
    }

    private static boolean hasQuorum(ServerState state, int member) {
        return state.isRunning(member)
                && state.disk(member).log() == Log.DATA
                && isMajority(state, followersOf(state, member));
    }

    private static boolean isMajority(ServerState state, List<Integer> members) {
        long voters = members.stream()
                .map(member -> state.disk(member).ids())
                .distinct()
                .count();
        return 2 * voters
                > state.disk(members.get(0)).cluster().orElseThrow().members().size();
    }

    // ---------------------------------------------------------------------------------- the operator

    private void injectFaults(ServerState state, int member, List<Step<ServerState>> steps) {
        Disk disk = state.disk(member);
        replaceDisk(state, member, "is emptied", Disk.EMPTY, steps);
        if (setup.origin() == Origin.RESTORED) {
            replaceDisk(state, member, "is restored again", initialDisk(member), steps);
        }
        if (disk.log() == Log.DATA) {
            Cluster cluster = disk.cluster().orElseThrow();
            Disk unused = Disk.EMPTY.withIds(disk.ids(), Log.EMPTY).withFiles(disk.marker(), Optional.empty());
            replaceDisk(state, member, "loses its log", disk.with(Log.LOST, cluster), steps);
            replaceDisk(state, member, "loses its log and store", disk.withIds(disk.ids(), Log.MISSING), steps);
            replaceDisk(state, member, "is rolled back to its first start", unused, steps);
            Disk unnamed = unused.with(Log.DATA, cluster.beforeNames(cluster.history()));
            replaceDisk(state, member, "is rolled back to its first entries", unnamed, steps);
            if (setup.origin() != Origin.GROWN) {
                Log log = cluster.contents() == Source.NOTHING ? Log.CALLED : Log.SEEDED;
                Optional<String> marker =
                        disk.marker().map(any -> setup.seed(member).fingerprint());
                Disk unelected = unused.with(log, cluster.beforeNames(0)).withFiles(marker, Optional.empty());
                replaceDisk(state, member, "is rolled back to before the election", unelected, steps);
            }
        }
        int other = (member + 1) % SIZE;
        List<Integer> addresses = new ArrayList<>(state.addresses());
        Collections.swap(addresses, member, other);
        ServerState stopped = state;
        for (int each = 0; each < SIZE; each++) {
            stopped = stopped.stopped(each, state.disk(each));
        }
        boolean lacksNames = state.disks().stream().anyMatch(ServerModel::lacksNames);
        ServerState next = stopped.afterFault(List.copyOf(addresses), false, lacksNames);
        steps.add(new Step<>(Kind.FAULT, member, "exchanges its address with m" + other, next));
    }

    private static void replaceDisk(
            ServerState state, int member, String what, Disk disk, List<Step<ServerState>> steps) {
        if (!disk.equals(state.disk(member))) {
            boolean forks = disk.log() == Log.CALLED || disk.log() == Log.SEEDED;
            boolean confusesIds = lacksNames(disk) && !state.addresses().equals(FIRST_ADDRESSES);
            ServerState next = state.stopped(member, disk).afterFault(state.addresses(), forks, confusesIds);
            steps.add(new Step<>(Kind.FAULT, member, what, next));
        }
    }

    private static boolean lacksNames(Disk disk) {
        return disk.built().isPresent()
                || disk.cluster().filter(cluster -> !cluster.hasAllNames()).isPresent();
    }

    // ---------------------------------------------------------------------------------- progress

    @Override
    public boolean mustComplete(ServerState state) {
        List<Integer> intact = IntStream.range(0, SIZE)
                .filter(member -> state.disk(member).log() == Log.DATA)
                .boxed()
                .toList();
        if (state.mayConfuseIds()
                || state.disks().stream()
                                .map(Disk::history)
                                .filter(history -> history > 0)
                                .distinct()
                                .count()
                        > 1) {
            return false;
        }
        if (state.disks().stream()
                        .flatMap(disk -> disk.cluster().stream())
                        .map(Cluster::clusterId)
                        .distinct()
                        .count()
                > 1) {
            return false; // The operator has restored a backup after a new cluster was created.
        }
        if (setup.origin() == Origin.GROWN && state.disk(0).log() != Log.DATA) {
            return false; // A founder that lists only itself needs other options to return.
        }
        if (state.disks().stream().anyMatch(Disk::showsCluster)) {
            return intact.size() >= 2 && isMajority(state, intact);
        }
        if (setup.origin() == Origin.RESTORED) {
            return state.disks().stream()
                            .filter(disk -> disk.log() == Log.SEEDED)
                            .count()
                    >= 2;
        }
        return !state.mayFork()
                && setup.isConsistent()
                && (state.backups() == 0 || setup.sources().get(0) == Source.BACKUP);
    }

    @Override
    public boolean isComplete(ServerState state) {
        return followersOf(state, 0).size() == SIZE;
    }
}
