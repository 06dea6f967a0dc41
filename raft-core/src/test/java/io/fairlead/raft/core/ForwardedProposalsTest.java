package io.fairlead.raft.core;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.Standing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a forwarded proposal is appended at most once, and is rejected only if it was certainly never appended.
 */
class ForwardedProposalsTest {
    private final List<RaftMessage> sent = new ArrayList<>();

    /** Starts a member, forwards it a proposal for the leader of term 4, and returns its responses. */
    private List<RaftMessage> answers(long restoredTerm, Standing standing) {
        RaftServer member = new RaftServer(
                new ServerSettings(1, CoreCluster.E, CoreCluster.E / 3, 4096, 16, 1 << 20, 1 << 24, 1 << 20, 2048),
                new Restored(
                        new HardState(restoredTerm, 0, 0),
                        EntryId.ZERO,
                        EntryId.ZERO,
                        List.of(),
                        List.of(new ConfigurationAt(
                                EntryId.ZERO,
                                Configuration.ofVoters(
                                        List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c"))))),
                        List.of(),
                        0,
                        standing,
                        false),
                7,
                0,
                new NoOutbox() {
                    @Override
                    public void send(RaftMessage message) {
                        sent.add(message);
                    }
                });
        member.onMessage(new ForwardProposals(2, 1, 4, 99, 1, List.of(proposal(22, 1))), 0);
        member.flush(0);
        return sent.stream().filter(ForwardProposalsReply.class::isInstance).toList();
    }

    @Test
    void whoWasInAnEarlierTermWhenItStartedNeverLedThisOne() {
        assertThat(answers(3, Standing.WHOLE)).hasSize(1);
    }

    @Test
    void whoWasInThisTermMayHaveLedItBeforeItRestarted() {
        assertThat(answers(4, Standing.WHOLE)).isEmpty();
    }

    /** A wrong rejection would make the sender retry, and the command would be applied twice. */
    @Test
    void whoLostItsDiskMayHaveLedAnyTerm() {
        assertThat(answers(0, Standing.UNPROVEN)).isEmpty();
        assertThat(answers(2, Standing.IN_DOUBT)).isEmpty();
    }

    private static Entry proposal(long source, long sequence) {
        return Entry.proposal(EntryKind.COMMAND, source, sequence, ByteBuffer.allocate(8));
    }

    /** Returns a proposal that the given process run of member 2 forwards to member 1. */
    static ForwardProposals of(long life, long leaderTerm) {
        return new ForwardProposals(2, 1, leaderTerm, life, 1, List.of(proposal(1000 + life, 1)));
    }

    /** The proposal was appended in its term, so a rejection would cause a second copy. */
    @Test
    void whatIsForgottenIsNeitherAppendedAgainNorRefused() {
        Scene scene = Scene.led(3).deliver(of(7, 1)).settle().elect(2).elect(1);
        for (long life = 100; life < 400; life++) {
            scene.deliver(of(life, scene.core(1).term()));
        }
        scene.settle().forget();
        long before = scene.core(1).lastIndex();

        scene.deliver(of(7, 1));

        assertThat(scene.core(1).lastIndex()).isEqualTo(before);
        assertThat(scene.sent(ForwardProposalsReply.class)).isEmpty();
    }

    @Test
    void whatCameTwiceInOneTermIsAppendedOnceHoweverManyCameBetween() {
        Scene scene = Scene.led(3);
        for (long life = 100; life < 400; life++) {
            scene.deliver(of(life, 1));
        }
        long before = scene.core(1).lastIndex();

        scene.deliver(of(100, 1));

        assertThat(scene.core(1).lastIndex()).isEqualTo(before);
    }

    @Test
    void everythingThatAFollowerForwardsIsAppendedOnce() {
        Scene scene = Scene.led(3).forget().propose(2).propose(2).settle();
        assertThat(scene.core(1).lastIndex()).isEqualTo(3);
        assertThat(scene.sent(ForwardProposalsReply.class)).isEmpty();

        scene.sent(ForwardProposals.class).forEach(scene::deliver);
        assertThat(scene.core(1).lastIndex()).as("after duplicate delivery").isEqualTo(3);
    }

    @Test
    void whatWasMeantForAnEarlierLeaderIsRefused() {
        Scene scene = Scene.led(3).elect(2).elect(1).forget();
        long before = scene.core(1).lastIndex();

        scene.deliver(of(7, 2));

        assertThat(scene.core(1).lastIndex()).isEqualTo(before);
        assertThat(scene.sent(ForwardProposalsReply.class))
                .singleElement()
                .satisfies(reply -> assertThat(reply.refusal()).isEqualTo(Refusal.NOT_LEADER));
    }

    @Test
    void eachProposerIsToldOfItsOwnProposals() {
        Scene scene = Scene.led(3).forget();
        scene.deliver(new ForwardProposals(
                3, 2, 1, 7, 1, List.of(proposal(70, 1), proposal(70, 2), proposal(80, 1), proposal(70, 3))));

        assertThat(scene.sent(ForwardProposalsReply.class))
                .containsExactly(
                        new ForwardProposalsReply(2, 3, 70, List.of(1L, 2L), Refusal.NOT_LEADER),
                        new ForwardProposalsReply(2, 3, 80, List.of(1L), Refusal.NOT_LEADER),
                        new ForwardProposalsReply(2, 3, 70, List.of(3L), Refusal.NOT_LEADER));
    }

    @Test
    void whatWaitsForALeaderWhenItsMemberBecomesOneIsRefused() {
        Scene scene = Scene.of(1).timeout(1);
        scene.core(1).propose(proposal(1, 5), scene.now());
        scene.settle();

        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(scene.actor(1).refusedProposals).containsExactly(entry(5L, Refusal.NOT_LEADER));
    }

    @Test
    void some_hundred_restarts_of_followers_cost_no_election() {
        Scene scene = Scene.led(3);
        for (long life = 1; life <= 300; life++) {
            scene.deliver(of(life, 1));
        }
        assertThat(scene.core(1).lastIndex()).isEqualTo(301);
    }
}
