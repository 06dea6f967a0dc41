package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.comparison.ComparisonTimes;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the consistency check that compares the store hashes of three members, in virtual time. */
class ComparisonTest {
    private static final ComparisonTimes HOURLY = new ComparisonTimes(Duration.ofHours(1), false, Duration.ZERO);

    @TempDir
    Path directory;

    private FakeCluster cluster;
    private final List<Long> told = new ArrayList<>();
    private final List<StoreComparer> comparers = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster = new FakeCluster(directory);
        cluster.members.forEach(this::compare);
        cluster.elect(1);
        put("a", "1");
    }

    @AfterEach
    void stop() {
        comparers.forEach(StoreComparer::close);
        cluster.close();
    }

    private void compare(FakeCluster.Member member) {
        comparers.add(new StoreComparer(
                member, member.machine.store(), member.process, cluster.time, HOURLY, () -> told.add(member.id)));
    }

    private KvResult put(String key, String value) {
        return cluster.get(cluster.member(2)
                .propose(KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, putOf(key, value))));
    }

    private static PutRequest putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    /** Makes a member diverge by applying a different command at the next log index than the other members will. */
    private void goWrong(int member, String value) {
        cluster.member(member)
                .machine
                .apply(new Command(
                        cluster.log.size() + 1,
                        1,
                        KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, putOf("b", value)),
                        false));
    }

    private List<Long> differing(int member) {
        return cluster.member(member).machine.store().differingMembers();
    }

    @Test
    void nobody_is_told_anything_while_all_are_equal() {
        cluster.pass(Duration.ofHours(5));

        assertThat(told).isEmpty();
        assertThat(differing(1)).isEmpty();
        assertThat(cluster.log.size()).isBetween(2 + 4 * 4, 2 + 5 * 4);
    }

    @Test
    void the_one_that_differs_is_told_and_stops_nobody() {
        goWrong(3, "wrong");
        put("b", "right");

        cluster.pass(Duration.ofMinutes(61));

        assertThat(told).containsExactly(3L);
        assertThat(differing(1)).containsExactly(3L).isEqualTo(differing(3));
        assertThat(put("c", "1").isError()).isFalse();
    }

    @Test
    void the_leader_may_be_the_one_that_differs() {
        goWrong(1, "wrong");
        put("b", "right");

        cluster.pass(Duration.ofMinutes(61));

        assertThat(told).containsExactly(1L);
    }

    /**
     * An unreadable store is reported without waiting for the next periodic check, because its data is already lost.
     */
    @Test
    void one_that_cannot_read_its_store_is_told_soon_and_leads_no_more() {
        cluster.member(1).machine.noteDamage();

        cluster.pass(Duration.ofSeconds(10));

        assertThat(told).containsExactly(1L);
        assertThat(cluster.member(1).status().role()).isNotEqualTo(RaftStatus.Role.LEADER);
        assertThat(put("c", "1").isError()).isFalse();
    }

    @Test
    void two_that_cannot_read_their_stores_keep_what_they_have() {
        cluster.member(2).machine.noteDamage();
        cluster.member(3).machine.noteDamage();

        cluster.pass(Duration.ofMinutes(3));

        assertThat(told).isEmpty();
        assertThat(put("c", "1").isError()).isFalse();
    }

    @Test
    void one_that_was_refilled_is_like_the_others_again() throws IOException {
        goWrong(3, "wrong");
        put("b", "right");
        cluster.pass(Duration.ofMinutes(61));
        FakeCluster.Member refilled = cluster.member(3);
        comparers.get(2).close();
        refilled.stop();
        Directories.delete(refilled.directory);
        // The member replays the log, including the entries that reported its previous store as divergent.
        cluster.onRestart = this::compare;
        refilled.restart();

        cluster.pass(Duration.ofMinutes(3));

        assertThat(told).containsExactly(3L);
        assertThat(differing(1)).isEmpty();
    }

    @Test
    void it_takes_a_majority_to_judge() {
        goWrong(3, "wrong");
        cluster.member(2).cutOff();
        cluster.member(1).propose(KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, putOf("b", "right")));

        cluster.pass(Duration.ofMinutes(61));
        assertThat(told).isEmpty();

        cluster.member(2).heal();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(told).containsExactly(3L);
    }

    @Test
    void nothing_is_changed_any_more_if_nobody_can_say_who_is_right() {
        goWrong(2, "2");
        goWrong(3, "3");
        put("b", "right");

        cluster.pass(Duration.ofMinutes(61));

        assertThat(told).isEmpty();
        assertThat(cluster.member(1).machine.store().alarms())
                .containsExactly(
                        AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).build());
        assertThat(put("c", "1").error()).isEqualTo(KvError.CORRUPT);
    }

    private void propose(KvCommand.Kind kind, MessageLite request) {
        assertThat(cluster.get(cluster.member(2).propose(KvCommand.encode(kind, KvCommand.Origin.NONE, request)))
                        .isError())
                .isFalse();
    }

    private static ChangeAuthRequest enable(String tokenKey) {
        return ChangeAuthRequest.newBuilder()
                .setEnable(EnableAuth.newBuilder().setTokenKey(bytes(tokenKey)))
                .build();
    }

    /** Enables authentication with a separate token key for each member, as a restore at feature level 2 does. */
    private void enableAuthentication(String... tokenKeys) {
        propose(KvCommand.Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raise(2));
        ChangeAuthRequest.Builder change = ChangeAuthRequest.newBuilder();
        change.getAddUserBuilder().setName("root");
        propose(KvCommand.Kind.AUTH, change.build());
        change.getGrantRoleBuilder().setUser("root").setRole("root");
        propose(KvCommand.Kind.AUTH, change.build());
        for (int member = 2; member <= 3; member++) {
            var own = KvCommand.encode(KvCommand.Kind.AUTH, KvCommand.Origin.NONE, enable(tokenKeys[member - 1]));
            cluster.member(member).machine.apply(new Command(cluster.log.size() + 1, 1, own, false));
        }
        propose(KvCommand.Kind.AUTH, enable(tokenKeys[0]));
    }

    private List<String> tokenKeysAfterUpgrade() {
        propose(KvCommand.Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raise(FeatureLevel.SUPPORTED));
        cluster.pass(Duration.ofSeconds(5));
        return cluster.members.stream()
                .map(member ->
                        member.machine.store().accounts().state().getTokenKey().toStringUtf8())
                .toList();
    }

    @Test
    void upgrade_makes_token_keys_equal_and_clears_the_alarm_that_they_caused() {
        enableAuthentication("first", "second", "third");
        cluster.pass(Duration.ofMinutes(61));
        assertThat(put("c", "1").error()).isEqualTo(KvError.CORRUPT);

        assertThat(tokenKeysAfterUpgrade()).containsOnly("first");

        assertThat(put("c", "1").isError()).isFalse();
        cluster.pass(Duration.ofMinutes(61));
        assertThat(put("c", "2").isError()).isFalse();
        assertThat(told).isEmpty();
    }

    @Test
    void upgrade_keeps_equal_token_keys_and_an_alarm_that_has_another_cause() {
        enableAuthentication("same", "same", "same");
        goWrong(2, "2");
        goWrong(3, "3");
        put("b", "right");
        cluster.pass(Duration.ofMinutes(61));

        assertThat(tokenKeysAfterUpgrade()).containsOnly("same");

        assertThat(put("c", "1").error()).isEqualTo(KvError.CORRUPT);
        assertThat(cluster.member(1).machine.store().awaitsAlarmRecheck()).isFalse();
    }

    @Test
    void whoever_knows_better_can_disarm_the_alarm() {
        goWrong(3, "wrong");
        put("b", "right");
        cluster.pass(Duration.ofMinutes(61));

        AlarmRequest disarm = AlarmRequest.newBuilder()
                .setAction(AlarmAction.DEACTIVATE)
                .setMemberID(3)
                .setAlarm(AlarmType.CORRUPT)
                .build();
        cluster.get(cluster.member(2).propose(KvCommand.encode(KvCommand.Kind.ALARM, KvCommand.Origin.NONE, disarm)));

        assertThat(differing(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void snapshot_of_an_earlier_release_is_compared_at_once(boolean lacksWrite) throws IOException {
        byte[] snapshot = SnapshotIndexTest.packAsEarlierRelease(
                SnapshotIndexTest.unpack(cluster.member(1).machine.snapshot(), directory));
        if (lacksWrite) {
            put("b", "1");
        } else {
            cluster.elect(2);
        }
        cluster.member(3).machine.restore(new ByteArrayInputStream(snapshot), cluster.log.size());

        cluster.pass(Duration.ofSeconds(3));

        assertThat(told).isEqualTo(lacksWrite ? List.of(3L) : List.of());
        assertThat(cluster.member(3).machine.store().isUnverified()).isEqualTo(lacksWrite);
    }
}
