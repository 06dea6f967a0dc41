package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.comparison.ComparisonSchedule;
import io.fairlead.kv.comparison.StoreComparer;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmRequest.AlarmAction;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.EnableAuth;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.spi.Command;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the consistency check that compares the store hashes of three members, in virtual time. */
@SuppressWarnings("deprecation") // Deprecated only for applications.
class ComparisonTest {
    private static final ComparisonSchedule HOURLY = new ComparisonSchedule(Duration.ofHours(1), false, Duration.ZERO);

    @TempDir
    Path directory;

    private FakeCluster cluster;
    private final List<Long> notifiedMembers = new ArrayList<>();
    private final List<StoreComparer> comparers = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster = new FakeCluster(directory);
        cluster.members.forEach(this::startComparer);
        cluster.elect(1);
        put("a", "1");
    }

    @AfterEach
    void stop() {
        comparers.forEach(StoreComparer::close);
        cluster.close();
    }

    private void startComparer(FakeCluster.Member member) {
        comparers.add(new StoreComparer(
                member,
                member.machine.store(),
                member.process,
                cluster.time,
                HOURLY,
                () -> notifiedMembers.add(member.id)));
    }

    private KvResult put(String key, String value) {
        return cluster.awaitResult(cluster.member(2)
                .propose(KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, putRequest(key, value))));
    }

    private static PutRequest putRequest(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    /** Makes a member diverge by applying a different command at the next log index than the other members will. */
    private void applyDivergentPut(int member, String value) {
        cluster.member(member)
                .machine
                .apply(new Command(
                        cluster.log.size() + 1,
                        1,
                        KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, putRequest("b", value)),
                        false));
    }

    private List<Long> differingMembers(int member) {
        return cluster.member(member).machine.store().differingMembers();
    }

    @Test
    @Tag("extended")
    void equal_stores_report_no_inconsistency() {
        cluster.advanceTime(Duration.ofHours(5));

        assertThat(notifiedMembers).isEmpty();
        assertThat(differingMembers(1)).isEmpty();
        assertThat(cluster.log.size()).isBetween(2 + 4 * 4, 2 + 5 * 4);
    }

    @Test
    void divergent_member_is_notified_and_writes_continue() {
        applyDivergentPut(3, "wrong");
        put("b", "right");

        cluster.advanceTime(Duration.ofMinutes(61));

        assertThat(notifiedMembers).containsExactly(3L);
        assertThat(differingMembers(1)).containsExactly(3L).isEqualTo(differingMembers(3));
        assertThat(put("c", "1").isError()).isFalse();
    }

    @Test
    void divergent_leader_is_detected() {
        applyDivergentPut(1, "wrong");
        put("b", "right");

        cluster.advanceTime(Duration.ofMinutes(61));

        assertThat(notifiedMembers).containsExactly(1L);
    }

    /**
     * An unreadable store is reported without waiting for the next periodic check, because its data is already lost.
     */
    @Test
    void leader_with_a_corrupt_store_is_notified_and_steps_down() {
        cluster.member(1).machine.markCorrupt();

        cluster.advanceTime(Duration.ofSeconds(10));

        assertThat(notifiedMembers).containsExactly(1L);
        assertThat(cluster.member(1).status().role()).isNotEqualTo(RaftStatus.Role.LEADER);
        assertThat(put("c", "1").isError()).isFalse();
    }

    @Test
    void no_store_is_discarded_when_a_majority_is_corrupt() {
        cluster.member(2).machine.markCorrupt();
        cluster.member(3).machine.markCorrupt();

        cluster.advanceTime(Duration.ofMinutes(3));

        assertThat(notifiedMembers).isEmpty();
        assertThat(put("c", "1").isError()).isFalse();
    }

    @Test
    void resynchronized_member_is_no_longer_reported_as_divergent() throws IOException {
        applyDivergentPut(3, "wrong");
        put("b", "right");
        cluster.advanceTime(Duration.ofMinutes(61));
        FakeCluster.Member resynchronized = cluster.member(3);
        comparers.get(2).close();
        resynchronized.stop();
        Directories.delete(resynchronized.directory);
        // The member replays the log, including the entries that reported its previous store as divergent.
        cluster.onRestart = this::startComparer;
        resynchronized.restart();

        cluster.advanceTime(Duration.ofMinutes(3));

        assertThat(notifiedMembers).containsExactly(3L);
        assertThat(differingMembers(1)).isEmpty();
    }

    @Test
    void divergence_is_reported_only_when_a_majority_agrees_on_a_hash() {
        applyDivergentPut(3, "wrong");
        cluster.member(2).isolate();
        cluster.member(1)
                .propose(KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, putRequest("b", "right")));

        cluster.advanceTime(Duration.ofMinutes(61));
        assertThat(notifiedMembers).isEmpty();

        cluster.member(2).healPartition();
        cluster.advanceTime(Duration.ofSeconds(1));
        assertThat(notifiedMembers).containsExactly(3L);
    }

    @Test
    void three_different_hashes_raise_the_corrupt_alarm_and_block_writes() {
        applyDivergentPut(2, "2");
        applyDivergentPut(3, "3");
        put("b", "right");

        cluster.advanceTime(Duration.ofMinutes(61));

        assertThat(notifiedMembers).isEmpty();
        assertThat(cluster.member(1).machine.store().alarms())
                .containsExactly(
                        AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).build());
        assertThat(put("c", "1").error()).isEqualTo(KvError.CORRUPT);
    }

    private void proposeAndAssertSuccess(KvCommand.Kind kind, MessageLite request) {
        assertThat(cluster.awaitResult(
                                cluster.member(2).propose(KvCommand.encode(kind, KvCommand.Origin.NONE, request)))
                        .isError())
                .isFalse();
    }

    private static ChangeAuthRequest enableAuthRequest(String tokenKey) {
        return ChangeAuthRequest.newBuilder()
                .setEnable(EnableAuth.newBuilder().setTokenKey(bytes(tokenKey)))
                .build();
    }

    /** Enables authentication with a separate token key for each member, as a restore at feature level 2 does. */
    private void enableAuthentication(String... tokenKeys) {
        proposeAndAssertSuccess(KvCommand.Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raiseLevelRequest(2));
        ChangeAuthRequest.Builder change = ChangeAuthRequest.newBuilder();
        change.getAddUserBuilder().setName("root");
        proposeAndAssertSuccess(KvCommand.Kind.AUTH, change.build());
        change.getGrantRoleBuilder().setUser("root").setRole("root");
        proposeAndAssertSuccess(KvCommand.Kind.AUTH, change.build());
        for (int member = 2; member <= 3; member++) {
            var command = KvCommand.encode(
                    KvCommand.Kind.AUTH, KvCommand.Origin.NONE, enableAuthRequest(tokenKeys[member - 1]));
            cluster.member(member).machine.apply(new Command(cluster.log.size() + 1, 1, command, false));
        }
        proposeAndAssertSuccess(KvCommand.Kind.AUTH, enableAuthRequest(tokenKeys[0]));
    }

    private List<String> upgradeAndReadTokenKeys() {
        proposeAndAssertSuccess(
                KvCommand.Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raiseLevelRequest(FeatureLevel.SUPPORTED));
        cluster.advanceTime(Duration.ofSeconds(5));
        return cluster.members.stream()
                .map(member ->
                        member.machine.store().accounts().state().getTokenKey().toStringUtf8())
                .toList();
    }

    @Test
    void upgrade_makes_token_keys_equal_and_clears_the_alarm_that_they_caused() {
        enableAuthentication("first", "second", "third");
        cluster.advanceTime(Duration.ofMinutes(61));
        assertThat(put("c", "1").error()).isEqualTo(KvError.CORRUPT);

        assertThat(upgradeAndReadTokenKeys()).containsOnly("first");

        assertThat(put("c", "1").isError()).isFalse();
        cluster.advanceTime(Duration.ofMinutes(61));
        assertThat(put("c", "2").isError()).isFalse();
        assertThat(notifiedMembers).isEmpty();
    }

    @Test
    void upgrade_keeps_equal_token_keys_and_an_alarm_that_has_another_cause() {
        enableAuthentication("same", "same", "same");
        applyDivergentPut(2, "2");
        applyDivergentPut(3, "3");
        put("b", "right");
        cluster.advanceTime(Duration.ofMinutes(61));

        assertThat(upgradeAndReadTokenKeys()).containsOnly("same");

        assertThat(put("c", "1").error()).isEqualTo(KvError.CORRUPT);
        assertThat(cluster.member(1).machine.store().awaitsAlarmRecheck()).isFalse();
    }

    @Test
    void operator_can_disarm_the_corrupt_alarm() {
        applyDivergentPut(3, "wrong");
        put("b", "right");
        cluster.advanceTime(Duration.ofMinutes(61));

        AlarmRequest disarm = AlarmRequest.newBuilder()
                .setAction(AlarmAction.DEACTIVATE)
                .setMemberID(3)
                .setAlarm(AlarmType.CORRUPT)
                .build();
        cluster.awaitResult(
                cluster.member(2).propose(KvCommand.encode(KvCommand.Kind.ALARM, KvCommand.Origin.NONE, disarm)));

        assertThat(differingMembers(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void snapshot_from_an_earlier_release_triggers_an_immediate_consistency_check(boolean lacksWrite)
            throws IOException {
        byte[] snapshot = SnapshotIndexTest.packAsEarlierRelease(
                SnapshotIndexTest.unpackSnapshotFiles(cluster.member(1).machine.snapshot(), directory));
        if (lacksWrite) {
            put("b", "1");
        } else {
            cluster.elect(2);
        }
        cluster.member(3).machine.restore(new ByteArrayInputStream(snapshot), cluster.log.size());

        cluster.advanceTime(Duration.ofSeconds(3));

        assertThat(notifiedMembers).isEqualTo(lacksWrite ? List.of(3L) : List.of());
        assertThat(cluster.member(3).machine.store().isUnverified()).isEqualTo(lacksWrite);
    }
}
