package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.ForwardProposalsReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a follower in a crash loop, which forwards proposals with a new process run ID after each restart. */
@Tag("extended")
class FollowerInALoopTest {
    @Test
    void howeverOftenFollowersRestartTheirProposalsAreAppended() {
        Scene scene = Scene.led(3);
        for (long life = 1; life <= 20_000; life++) {
            long before = scene.core(1).lastIndex();
            scene.forget().deliver(ForwardedProposalsTest.of(life, scene.core(1).term()));
            if (scene.core(1).lastIndex() == before) {
                assertThat(scene.sent(ForwardProposalsReply.class))
                        .as("rejections for process run %d", life)
                        .hasSize(1);
                assertThat(scene.core(1).term()).as("one new term is enough").isEqualTo(1);
                scene.settle().elect(1);
            }
        }
        assertThat(scene.core(1).lastIndex()).isGreaterThan(20_000 - 10);
        assertThat(scene.core(1).term())
                .as("the leader stepped down to discard its records of process runs")
                .isGreaterThan(1);
    }
}
