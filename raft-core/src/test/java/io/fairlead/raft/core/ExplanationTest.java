package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the diagnostics that explain why a group has no leader or is slow. */
class ExplanationTest {
    private static List<String> explain(Scene scene, long id) {
        return scene.core(id).explain(scene.now());
    }

    @Test
    void healthyMembersHaveLittleToSay() {
        Scene scene = Scene.of(3).elect(1).elapse(Scene.HEARTBEAT);
        assertThat(explain(scene, 1)).containsExactly("this member is the leader in term 1");
        assertThat(explain(scene, 2))
                .singleElement()
                .asString()
                .startsWith("this member follows member 1 in term 1;" + " last contact:");
    }

    @Test
    void refusedVotesAreTold() {
        Scene scene = Scene.of("1 term=2: 1\n2 term=2: 1 2\n3 term=2: 1").crash(3);
        scene.timeout(1).settle();
        assertThat(explain(scene, 1))
                .anyMatch(line -> line.startsWith("no leader is known in term 2; last contact with a leader: never"))
                .contains("member 2 rejected the vote request: its log is more up to date")
                .contains("members [3] are not responding; members [1] would vote for this member");
    }

    @Test
    void only_refusals_of_the_newest_campaign_are_told() {
        Scene scene = Scene.of("1 term=2: 1 2\n2 term=2: 1 2 2\n3 term=2: 1\n4 term=2: 1\n5 term=2: 1");
        scene.hold(RequestVote.class::isInstance).timeout(1).settle();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
        assertThat(explain(scene, 1)).noneMatch(line -> line.contains("rejected the vote request"));

        scene.deliver(new RequestVoteReply(2, 1, 3, Refusal.LOG_BEHIND, 0));
        scene.deliver(new RequestVoteReply(3, 1, 3, Refusal.NONE, 0));
        assertThat(explain(scene, 1))
                .filteredOn(line -> line.contains("rejected the vote request"))
                .containsExactly("member 2 rejected the vote request: its log is more up to date");

        scene.isolate(1).timeout(1);
        assertThat(scene.role(1)).isEqualTo("PRE_CANDIDATE");
        assertThat(explain(scene, 1)).noneMatch(line -> line.contains("rejected the vote request"));
    }

    @Test
    void membersThatMayNotStandSayWhy() {
        Scene scene = Scene.of("1:\n2 priority=0:\n3 learner:\n4 outside:");
        assertThat(explain(scene, 2)).contains("this member has priority 0 and does not start elections");
        assertThat(explain(scene, 3)).anyMatch(line -> line.contains("is not one of the voters [1, 2]"));
        assertThat(explain(scene, 4)).anyMatch(line -> line.contains("waiting to be added"));
    }

    @Test
    void promisesAreTold() {
        Scene scene = Scene.of("1 lease:\n2:\n3:")
                .elect(1)
                .elapse(Scene.HEARTBEAT)
                .isolate(1)
                .restart(2);
        assertThat(explain(scene, 2)).anyMatch(line -> line.contains("grants no votes for another 150 ms"));
    }

    @Test
    void leaderTellsWhoHoldsItUp() {
        Scene scene = Scene.of(3).elect(1).elapse(Scene.HEARTBEAT).isolate(3);
        scene.drop(m -> m instanceof AppendEntriesReply).propose(1).propose(1);
        assertThat(explain(scene, 1))
                .contains("2 entries (16 bytes) are not committed yet")
                .contains("member 2 is 2 entries behind");

        scene.isolate(2).elapse(Scene.E + 2 * Scene.HEARTBEAT);
        assertThat(explain(scene, 1))
                .anyMatch(line -> line.startsWith("no quorum has responded for"))
                .anyMatch(line -> line.startsWith("member 3 is 2 entries behind, last acknowledged message sent:"));
    }

    @Test
    void leaderTellsOfSlowDisksTransfersAndChanges() {
        Scene scene =
                Scene.of("1 lease:\n2:\n3:").elect(1).elapse(Scene.HEARTBEAT).drop(TimeoutNow.class::isInstance);
        scene.actor(3).input(core -> core.onDiskDelay(2 * Scene.E, scene.now()));
        scene.actor(1).input(core -> core.onDiskDelay(Scene.E, scene.now()));
        scene.elapse(Scene.HEARTBEAT);
        assertThat(explain(scene, 1))
                .anyMatch(line -> line.startsWith("the leader lease is valid for another"))
                .contains("member 3 is 0 entries behind, its oldest write has been waiting for 300 ms")
                .contains("this member's disk is slow: its oldest write has been waiting for a sync for 150 ms");

        scene.drop(AppendEntries.class::isInstance).change(1, 1, Figure.members("1 2"));
        assertThat(explain(scene, 1)).contains("the membership is changing: not committed: members [1, 2]");

        Scene others = Scene.led(4).drop(AppendEntriesReply.class::isInstance);
        others.change(1, 1, Figure.members("1 2"));
        assertThat(explain(others, 1))
                .contains("the membership is changing: joint configuration: voters [1, 2, 3, 4]" + " become [1, 2]");
        Scene growing = Scene.led(3).change(1, 1, Figure.members("1 2 3 4")).settle();
        assertThat(explain(growing, 1))
                .anyMatch(line ->
                        line.startsWith("the membership is changing: catching up: [member 4 (catch-up" + " round 1"));

        scene.transfer(1, 2);
        assertThat(explain(scene, 1)).contains("leadership is being transferred to member 2; proposals are waiting");
    }

    @Test
    void whoeverWaitsForALeaderTellsNothingElse() {
        assertThat(explain(Scene.of(3), 2))
                .containsExactly("no leader is known in term 0; last contact with a leader: never");
        assertThat(explain(Scene.of("1 lease:\n2:\n3:"), 2))
                .as("a new member has granted no lease")
                .hasSize(1);

        Scene scene = laterTerm(Scene.led(3), 2);
        assertThat(explain(scene, 2))
                .as("no lease is reported if leases are disabled")
                .hasSize(1);
    }

    /** Delivers a message with a higher term to a follower, which then knows no leader. */
    private static Scene laterTerm(Scene scene, long id) {
        return scene.deliver(new AppendEntriesReply(3, id, 9, false, 0, EntryId.ZERO, 0, 0, 0));
    }

    @Test
    void itIsToldWhenTheLeaderWasHeardOf() {
        Scene scene = Scene.led(3);
        scene.deliver(new Heartbeat(1, 2, 1, 1, 0, scene.now() + 1)).pass(7 * Scene.MILLIS);
        assertThat(explain(scene, 2)).containsExactly("this member follows member 1 in term 1; last contact: 7 ms ago");
    }

    @Test
    void whatIsComingInOrWaitsForTheStateMachineIsTold() {
        Scene scene = Scene.led(3);
        scene.actor(2).applyHeld = true;
        scene.propose(1).propose(1).settle();
        assertThat(explain(scene, 2)).contains("2 committed entries are not yet applied on this member");

        Scene fetching = Scene.led(3);
        fetching.actor(2).snapshotsHeld = true;
        fetching.deliver(new InstallSnapshot(
                1, 2, 1, new SnapshotMeta(9, new EntryId(1, 5), fetching.core(1).configuration(), 1, 0, 0)));
        assertThat(explain(laterTerm(fetching, 2), 2))
                .contains("this member is receiving a snapshot and does not start elections until it is installed");
    }

    @Test
    void votersWhoRefuseAreNeitherSilentNorUnderRepair() {
        Scene scene = Scene.of("1 term=2: 1\n2 term=2: 1 2\n3 term=2: 1 2").timeout(1);
        scene.settle();
        assertThat(explain(scene, 1))
                .containsExactly(
                        "no leader is known in term 2; last contact with a leader: never",
                        "member 2 rejected the vote request: its log is more up to date",
                        "member 3 rejected the vote request: its log is more up to date");
    }

    @Test
    void leaderTellsWhatReadsWaitFor() {
        Scene scene = Scene.of("1 lease:\n2:\n3:")
                .drop(AppendEntries.class::isInstance)
                .elect(1);
        assertThat(explain(scene, 1))
                .contains("this member is the leader in term 1, but no entry of this term is committed yet: reads have"
                        + " to wait")
                .contains("there is no leader lease: each read needs confirmation from a quorum");
    }

    @Test
    void leaderTellsOfThoseWhoAreGoneOrDoNotCountButNotOfThoseWhoLeave() {
        Scene silent = Scene.led(3).isolate(3).elapse(Scene.E + 2 * Scene.HEARTBEAT);
        assertThat(explain(silent, 1))
                .hasSize(2)
                .last()
                .asString()
                .startsWith("member 3 is 0 entries behind, last acknowledged message sent: ");

        silent.change(1, 1, Figure.members("1 2")).settle();
        assertThat(explain(silent, 1)).containsExactly("this member is the leader in term 1");

        Scene doubtful = Scene.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        doubtful.actor(2).repairHeld = true;
        assertThat(explain(doubtful.elect(1).elapse(Scene.HEARTBEAT), 1))
                .containsExactly(
                        "this member is the leader in term 3",
                        "member 2 has lost data or is new, and does not count toward a quorum until it has recovered");
        assertThat(explain(doubtful.isolate(2).elapse(Scene.E + 2 * Scene.HEARTBEAT), 1))
                .as("data loss is not reported for an unreachable member")
                .noneMatch(line -> line.contains("has lost"));
    }

    @Test
    void a_founder_with_leases_says_who_was_started_without() {
        Scene scene = Scene.of("1 unproven lease:\n2 unproven:\n3 unproven:")
                .isolate(1)
                .restart(1);
        long call = scene.sent(RollCall.class)
                .get(scene.sent(RollCall.class).size() - 1)
                .call();

        scene.deliver(new RollCallReply(2, 1, call, 22, 0, true, Figure.members("1 2 3")));

        assertThat(explain(scene, 1))
                .anyMatch(line -> line.contains("2 was started without leader leases, but this member with them"));
    }
}
