package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Cuts off one minority of five complete nodes after another, in virtual time. */
class PartitionPropertyTest {
    @Provide
    Arbitrary<List<Set<Long>>> minorities() {
        return Arbitraries.longs()
                .between(1, 5)
                .set()
                .ofMinSize(1)
                .ofMaxSize(2)
                .list()
                .ofMinSize(1)
                .ofMaxSize(4);
    }

    @Property(seed = "1", tries = 25)
    void only_the_majority_serves_and_its_writes_survive(@ForAll("minorities") List<Set<Long>> minorities) {
        SteppedCluster cluster = new SteppedCluster(5, settings -> settings).start();
        List<Long> acknowledged = new ArrayList<>();
        long value = 0;
        for (Set<Long> minority : minorities) {
            cluster.heal();
            cluster.dropMessages(message -> minority.contains(message.from()) != minority.contains(message.to()));
            List<CompletableFuture<?>> cutOff = new ArrayList<>();
            for (long member : minority) {
                cutOff.add(cluster.node(member).propose(++value));
                cutOff.add(cluster.node(member).readValuesLinearizably());
            }
            cluster.advanceTime(Duration.ofSeconds(3));

            for (SteppedNode node : cluster.nodes()) {
                if (!minority.contains(node.id)) {
                    cluster.awaitResult(node.propose(++value));
                    acknowledged.add(value);
                    assertThat(cluster.awaitResult(node.readValuesLinearizably()))
                            .containsSubsequence(acknowledged);
                }
            }
            assertThat(cutOff).allMatch(request -> !request.isDone() || request.isCompletedExceptionally());
        }

        cluster.heal();
        cluster.awaitConvergence();
        List<Long> applied = cluster.node(1).appliedValues();
        assertThat(applied).containsSubsequence(acknowledged).doesNotHaveDuplicates();
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.appliedValues()).isEqualTo(applied));
    }
}
