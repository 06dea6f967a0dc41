package io.fairlead.raft.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.ClusterSeed;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Transport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests operators' mistakes with disks, on real files and in virtual time. */
class HistoryTest {
    private static final Membership ALONE = Membership.at("member-1");
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(6);

    private final SteppedCluster cluster =
            new SteppedCluster(3, settings -> settings.segmentBytes(4096).retainedEntries(10));
    private final Random random = new Random(1);
    private final Replica first = new Replica();
    private final Replica second = new Replica();
    private final Replica third = new Replica();
    private final List<Replica> all = List.of(first, second, third);
    private long clusterId = 7;

    @TempDir
    Path root;

    private boolean dropsAppends;

    @AfterEach
    void stopAll() {
        all.forEach(Replica::stop);
    }

    @Test
    void all_members_and_state_machines_keep_one_history_id_and_a_new_group_gets_another() throws IOException {
        startThree();
        long id = first.historyId();
        cluster.awaitResult(first.group().changeMembership(cluster.initial.without(3), -1));
        stopAll();
        first.start();
        second.start();
        first.write("b");

        assertThat(id).isNotZero();
        assertThat(all)
                .allSatisfy(each -> assertThat(List.of(each.historyId(), each.words.historyId))
                        .containsOnly(id));

        for (Replica each : all) {
            each.loseDisk();
        }
        startThree();
        assertThat(first.historyId()).isNotIn(0L, id);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void initial_member_that_starts_alone_again_stops_for_good_when_its_group_calls(boolean isRolledBack)
            throws IOException {
        first.initial = ALONE;
        first.start();
        first.write("a");
        Image alone = first.takeImage();
        grow();
        if (isRolledBack) {
            first.rollBack(alone);
        } else {
            first.loseDisk();
        }
        cluster.advanceTime(LONG_ENOUGH);
        second.write("b");
        cluster.network.isolate(1);
        first.start();
        first.write("stray");
        cluster.network.heal(1);

        first.awaitConflict();
        assertThat(second.read()).isEqualTo("a b");
        assertThat(first.words.text).contains("stray");
        first.stop();
        assertThatThrownBy(first::start).hasMessageContainingAll("history conflict", "raft/1/conflict");

        first.loseDisk();
        first.initial = cluster.initial;
        first.start();
        assertThat(first.read()).isEqualTo("a b");
    }

    @Test
    void member_of_a_replaced_group_stops_and_the_majority_continues() throws IOException {
        startThree();
        Image old = third.takeImage();
        for (Replica each : all) {
            each.loseDisk();
        }
        all.forEach(Replica::start);
        first.write("new");
        third.rollBack(old);
        third.start();

        third.awaitConflict();
        assertThat(third.words.text).isEqualTo("a");
        assertThat(first.read()).isEqualTo("new");
        assertThat(cluster.awaitResult(leader().group().explain()))
                .anyMatch(finding -> finding.contains("member 3 has the history"));
    }

    @Test
    void one_stray_member_stops_no_member_that_waits_for_a_majority() throws IOException {
        startThree();
        Image old = third.takeImage();
        for (Replica each : all) {
            each.loseDisk();
        }
        startThree();
        stopAll();
        third.rollBack(old);
        first.start();
        third.start();
        cluster.advanceTime(LONG_ENOUGH);

        assertThat(first.group().isStopped()).isFalse();
        assertThat(all).noneMatch(Replica::isLeader);
        second.start();
        third.awaitConflict();
        first.write("b");
    }

    @Test
    void rolled_back_follower_records_its_loss_and_repairs_itself() throws IOException {
        startThree();
        Replica leader = leader();
        Replica follower = followers().get(0);
        Replica lagging = followers().get(1);
        Image old = follower.takeImage();
        lagging.stop();
        leader.write("b");
        follower.rollBack(old);
        follower.start();
        cluster.advanceTimeUntil("the loss", () -> follower.repairState() == RepairState.IN_DOUBT);
        stopAll();

        follower.start();
        lagging.start();
        cluster.advanceTime(LONG_ENOUGH);
        assertThat(all).noneMatch(Replica::isLeader);

        leader.start();
        cluster.advanceTimeUntil("the repair", () -> follower.repairState() == RepairState.INTACT);
        assertThat(follower.read()).isEqualTo("a b");
    }

    @Test
    void member_whose_committed_entries_a_rolled_back_majority_has_replaced_stops() throws IOException {
        startThree();
        Replica leader = leader();
        List<Replica> others = followers();
        Image old = others.get(0).takeImage();
        others.get(1).stop();
        leader.write("b");
        stopAll();
        others.get(0).rollBack(old);
        others.forEach(Replica::start);
        others.get(0).write("c");
        leader.start();

        leader.awaitConflict();
        assertThat(leader.words.text).isEqualTo("a b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void reachable_member_with_the_only_copy_of_a_write_is_elected(int seed) throws IOException {
        random.setSeed(seed);
        startThree();
        Replica intact = leader();
        List<Replica> others = followers();
        Image old = others.get(0).takeImage();
        others.get(1).stop();
        intact.write("b");
        stopAll();
        others.get(0).rollBack(old);
        intact.words = new Words(true); // Nothing on its disk shows that the write was committed.

        others.forEach(Replica::start);
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT.dividedBy(2));
        intact.start();

        assertThat(all).extracting(Replica::read).containsOnly("a b");
    }

    @Test
    void start_without_one_member_takes_at_most_one_more_election_timeout() {
        startThree();
        for (int start = 0; start < 10; start++) {
            stopAll();
            first.start();
            second.start();
            cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT.multipliedBy(3));
            assertThat(all).anyMatch(Replica::isLeader);
        }
    }

    @Test
    void forked_member_with_a_higher_term_does_not_stop_the_majority() throws IOException {
        startThree();
        stopAll();
        Image old = second.takeImage();
        for (int term = 0; term < 4; term++) {
            first.start();
            second.start();
            first.write("b");
            stopAll();
        }
        second.rollBack(old);
        second.start();
        third.start();
        third.write("c");
        assertThat(second.read()).isEqualTo("a c");
        stopAll();

        all.forEach(Replica::start);

        first.awaitConflict();
        assertThat(third.read()).isEqualTo("a c");
    }

    /** What happens after a term got its second leader, before the member with the first one's entries returns. */
    enum Afterwards {
        NOTHING,
        NEW_TERM,
        COMPACTION
    }

    @ParameterizedTest
    @EnumSource
    void member_whose_term_a_rolled_back_voter_has_given_to_a_second_leader_stops(Afterwards afterwards)
            throws IOException {
        startThree();
        stopAll();
        Image old = second.takeImage();
        first.start();
        second.start();
        first.write("b");
        long term = first.group().status().term();
        stopAll();
        second.rollBack(old);
        third.start();
        cluster.advanceTime(Duration.ofMillis(300));
        second.start();
        third.write("c");
        assertThat(third.group().status().term()).isEqualTo(term);
        if (afterwards == Afterwards.COMPACTION) {
            for (int i = 0; i < 30; i++) {
                third.write(" ".repeat(1000));
            }
            cluster.awaitResult(second.group().takeSnapshot());
            cluster.awaitResult(third.group().takeSnapshot());
            cluster.advanceTimeUntil(
                    "the compaction", () -> third.group().status().firstIndex() > 10);
        }
        if (afterwards != Afterwards.NOTHING) {
            stopAll();
            second.start();
            third.start();
            third.write("");
        }

        first.start();

        first.awaitConflict();
        assertThat(first.group().status().stopCause())
                .hasMessageStartingWith("history conflict: member 1 may have the only copy of acknowledged writes");
        assertThat(first.words.text).isEqualTo("a b");
        assertThat(third.read()).isEqualTo("a c");
    }

    @Test
    void member_that_has_restarted_without_its_database_still_defends_the_last_write_of_an_idle_group()
            throws IOException {
        startThree();
        Image oldSecond = second.takeImage();
        Image oldThird = third.takeImage();
        first.write("b");
        cluster.advanceTime(LONG_ENOUGH);
        Image crashed = first.takeImage();
        stopAll();
        first.rollBack(crashed);
        first.words = new Words(true);
        second.rollBack(oldSecond);
        third.rollBack(oldThird);
        second.start();
        third.start();
        third.write("c");

        first.start();

        first.awaitConflict();
        assertThat(third.read()).isEqualTo("a c");
    }

    @Test
    void uncommitted_entries_are_replaced_by_those_of_a_second_leader_of_their_term() throws IOException {
        startThree();
        stopAll();
        Image old = second.takeImage();
        dropsAppends = true;
        first.start();
        cluster.advanceTime(Duration.ofMillis(300));
        second.start();

        cluster.advanceTimeUntil("the election", first::isLeader);
        second.rollBack(old);
        long term = first.group().status().term();
        var uncommitted = first.group().propose(StandardCharsets.UTF_8.encode("b"));
        cluster.advanceTime(Duration.ofMillis(20));
        first.stop();
        assertThat(uncommitted).isCompletedExceptionally();
        dropsAppends = false;
        third.start();
        cluster.advanceTime(Duration.ofMillis(300));
        second.start();
        third.write("c");
        assertThat(third.group().status().term()).isEqualTo(term);

        first.start();

        assertThat(first.read()).isEqualTo("a c");
    }

    @Test
    void missing_newest_segment_is_noticed_at_startup() throws IOException {
        startThree();
        Replica follower = followers().get(0);
        for (int i = 0; i < 10; i++) {
            first.write("x".repeat(1000));
        }
        stopAll();
        try (Stream<Path> files = Files.list(follower.home().resolve("raft/1/log"))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow());
        }
        follower.words = new Words(true);
        follower.start();
        assertThat(follower.repairState()).isEqualTo(RepairState.IN_DOUBT);

        all.forEach(Replica::start);
        cluster.advanceTimeUntil("the repair", () -> follower.repairState() == RepairState.INTACT);
        assertThat(follower.read()).isEqualTo(first.read());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void directory_that_is_planted_again_does_not_vote_until_it_has_caught_up(boolean keepsDatabase)
            throws IOException {
        plantAll();
        all.forEach(Replica::start);
        first.write("a");
        third.stop();
        first.write("b");
        stopAll();
        Words database = second.words;
        second.loseDisk();
        second.plant();
        second.words = keepsDatabase ? database : second.words;
        second.start();
        third.start();
        cluster.advanceTime(LONG_ENOUGH);
        assertThat(all).noneMatch(Replica::isLeader);

        first.start();
        assertThat(second.read()).isEqualTo("seed a b");
    }

    @Test
    void majority_starts_from_a_database_with_an_old_index_and_restarts_before_its_first_write() throws IOException {
        plantAll();
        for (int start = 0; start < 2; start++) {
            first.start();
            second.start();
            assertThat(first.read()).isEqualTo("seed");
            stopAll();
        }
        all.forEach(Replica::start);
        first.write("a");

        assertThat(third.read()).isEqualTo("seed a");
        assertThat(third.words.historyId).isEqualTo(first.historyId()).isNotIn(0L, Words.SEED_HISTORY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void database_from_before_a_disaster_recovery_is_not_used(boolean storesHistory) throws IOException {
        second.words = new Words(storesHistory);
        startThree();
        long before = first.historyId();
        first.stop();
        second.write("lost");
        stopAll();
        try (DisasterRecovery recovery = DisasterRecovery.open(first.home())) {
            clusterId = recovery.forceNewCluster(random::nextLong);
        }
        first.start();
        first.write("new");
        assertThat(first.historyId()).isNotIn(0L, before);
        deleteTree(second.home());
        second.initial = Membership.of();
        var added = first.group().changeMembership(cluster.initial.without(3), -1);

        if (storesHistory) {
            second.start();
            second.awaitConflict();
        } else {
            assertThatThrownBy(second::start).hasMessageContaining("Move the state machine's files aside");
        }
        second.stop();
        second.words = new Words(true);
        second.start();
        cluster.awaitResult(added);
        assertThat(second.read()).isEqualTo("a new");
    }

    @Test
    void database_of_the_same_history_is_kept_after_the_raft_files_are_lost() throws IOException {
        startThree();
        third.stop();
        deleteTree(third.home());
        third.start();
        first.write("b");

        cluster.advanceTimeUntil("the repair", () -> third.repairState() == RepairState.INTACT);
        assertThat(third.read()).isEqualTo("a b");
    }

    @Test
    void seeded_database_restarts_between_learning_its_history_id_and_applying_it() throws IOException {
        plantAll();
        third.start();
        cluster.advanceTime(Duration.ofSeconds(10)); // The database has the seed, whose contents are deleted.
        cluster.dropMessages(message -> message instanceof AppendEntries && message.to() == third.id());
        all.forEach(Replica::start);
        first.write("a");
        cluster.advanceTime(Duration.ofSeconds(1));
        third.stop();
        cluster.heal();
        third.start();

        assertThat(third.read()).isEqualTo("seed a");
    }

    @Test
    void database_of_another_history_beside_an_intact_log_is_refused() {
        startThree();
        third.stop();
        third.words.historyId++;

        assertThatThrownBy(third::start).hasMessageContaining("its state machine has the history");
    }

    @Test
    void database_of_another_history_is_replaced_by_a_snapshot_that_would_otherwise_be_redundant() {
        startThree();
        cluster.awaitResult(third.group().takeSnapshot());
        third.stop();
        third.words.historyId++;
        third.words.text = "other";
        third.start();

        assertThat(third.read()).isEqualTo("a");
    }

    private void startThree() {
        all.forEach(Replica::start);
        first.write("a");
        cluster.advanceTime(Duration.ofSeconds(1));
    }

    private void grow() {
        for (Replica joining : List.of(second, third)) {
            joining.initial = Membership.of();
            joining.start();
        }
        cluster.awaitResult(first.group().changeMembership(cluster.initial, -1));
        cluster.advanceTime(Duration.ofSeconds(1));
    }

    private void plantAll() throws IOException {
        for (Replica each : all) {
            each.plant();
        }
    }

    private Replica leader() {
        return all.stream().filter(Replica::isLeader).findFirst().orElseThrow();
    }

    private List<Replica> followers() {
        return all.stream().filter(each -> !each.isLeader()).toList();
    }

    private static void deleteTree(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private Transport lossy(Transport transport) {
        return (Transport) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) ->
                        dropsAppends && method.getName().equals("send") && arguments[1] instanceof AppendEntries
                                ? null
                                : method.invoke(transport, arguments));
    }

    private record Image(Path files, Words words) {}

    private final class Replica {
        Membership initial = cluster.initial;
        Words words = new Words(true);
        private @Nullable RaftGroup<Long> opened;
        private @Nullable RaftNode node;

        RaftGroup<Long> group() {
            return requireNonNull(opened);
        }

        long id() {
            return all.indexOf(this) + 1L;
        }

        Path home() {
            return root.resolve("member-" + id());
        }

        void start() {
            if (node == null) {
                node = RaftNode.builder()
                        .clusterId(clusterId)
                        .memberId(id())
                        .config(cluster.config)
                        .dataDirectory(home())
                        .transport(lossy(cluster.newTransport(id())))
                        .workers(name -> new SteppedWorker(cluster.time))
                        .loops(1)
                        .clock(cluster.time)
                        .randomness(random::nextLong)
                        .build();
                opened = node.openGroup(1, initial, words);
                node.start();
            }
        }

        void stop() {
            RaftNode running = node;
            if (running != null) {
                cluster.advanceTimeUntil("the shutdown", running.beginClose(Duration.ZERO)::isDone);
                running.close();
                node = null;
            }
        }

        void plant() throws IOException {
            Words seed = new Words(true);
            seed.text = "seed";
            seed.index = 50;
            seed.historyId = Words.SEED_HISTORY;
            new ClusterSeed(clusterId, clusterId, cluster.initial.voters(), 1)
                    .initialize(home(), id(), random.nextLong(), seed.snapshot());
        }

        void loseDisk() throws IOException {
            stop();
            deleteTree(home());
            words = new Words(true);
        }

        Image takeImage() throws IOException {
            Path copy = root.resolve("image-" + id());
            copyTree(home(), copy);
            Words saved = new Words(true);
            saved.text = words.text;
            saved.index = words.index;
            saved.historyId = words.historyId;
            return new Image(copy, saved);
        }

        void rollBack(Image image) throws IOException {
            loseDisk();
            copyTree(image.files(), home());
            words = image.words();
        }

        void write(String word) {
            awaitLeader();
            cluster.awaitResult(group().propose(StandardCharsets.UTF_8.encode(word)));
        }

        String read() {
            awaitLeader();
            return cluster.awaitResult(group().read(Consistency.LINEARIZABLE, () -> words.text));
        }

        private void awaitLeader() {
            cluster.advanceTimeUntil(
                    "a leader",
                    () -> all.stream()
                            .anyMatch(each -> each.isLeader()
                                    && each.id() == group().status().leader()));
        }

        void awaitConflict() {
            assertThat(cluster.awaitFailure(group().stopped()))
                    .isInstanceOfSatisfying(
                            GroupStoppedException.class,
                            stop -> assertThat(stop.isHistoryConflict()).isTrue());
        }

        boolean isLeader() {
            return node != null && group().status().role() == RaftStatus.Role.LEADER;
        }

        RepairState repairState() {
            return group().status().repairState();
        }

        long historyId() {
            return group().configuration().historyId();
        }
    }

    /** A database: the object is reused after a restart, and its snapshots contain its index and history. */
    private static final class Words implements StateMachine<Long> {
        static final long SEED_HISTORY = 4711;

        private final boolean storesHistory;
        String text = "";
        long index;
        long historyId;

        Words(boolean storesHistory) {
            this.storesHistory = storesHistory;
        }

        @Override
        public Long apply(Command command) {
            text = (text + " " + StandardCharsets.UTF_8.decode(command.payload())).strip();
            index = command.index();
            return index;
        }

        @Override
        public long durableIndex() {
            return index;
        }

        @Override
        public long historyId() {
            return storesHistory ? historyId : 0;
        }

        @Override
        public void setHistoryId(long id) {
            historyId = id;
        }

        @Override
        public Snapshot snapshot() {
            String capturedText = text;
            long[] numbers = {index, historyId};
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeUTF(capturedText);
                data.writeLong(numbers[0]);
                data.writeLong(numbers[1]);
            };
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            DataInputStream data = new DataInputStream(snapshot);
            text = data.readUTF();
            index = data.readLong();
            historyId = data.readLong();
        }
    }
}
