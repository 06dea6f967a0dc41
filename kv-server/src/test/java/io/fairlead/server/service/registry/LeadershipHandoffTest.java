package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.auth.Need;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreOps;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class LeadershipHandoffTest {
    @Test
    void leadership_goes_to_the_only_member_that_can_hold_the_registry() {
        try (EmbeddedKv kv = TestFlags.cluster(3).start()) {
            EmbeddedMember last = AdapterSupport.otherRunningMember(kv, AdapterSupport.awaitLeader(kv));
            HttpTester http = AdapterSupport.httpClientFor(last);
            List<IndexAllowance.Index> ballast = kv.members().stream()
                    .filter(member -> !member.equals(last))
                    .map(LeadershipHandoffTest::fillHeap)
                    .toList();
            AdapterSupport.registerInstance(
                    http, "orders", "kept", "'host':'h','ttlSeconds':0,'metadata':{'a':'" + "x".repeat(50_000) + "'}");
            AdapterSupport.registerInstance(http, "orders", "dead", "'host':'h','ttlSeconds':2");

            AdapterSupport.eventually(() -> {
                assertThat(last.server().replica().leaderTerm()).isPositive();
                assertThat(markers(last)).isEqualTo(2);
                assertThat(http.send("GET", "/registry/v1/services/orders/instances/dead")
                                .status())
                        .isEqualTo(404);
            });

            fillHeap(last);
            assertThat(http.send("PUT", "/eureka/apps/orders/kept/status?value=OUT_OF_SERVICE")
                            .body())
                    .doesNotContain("index_memory_bytes");
            AdapterSupport.eventually(() -> assertThat(markers(last)).isEqualTo(3));

            ballast.get(0).tryHold(0);
            EmbeddedMember recovered = kv.members().stream()
                    .filter(member -> !member.equals(last))
                    .findFirst()
                    .orElseThrow();
            AdapterSupport.eventually(() -> {
                assertThat(recovered.server().replica().leaderTerm()).isPositive();
                assertThat(markers(last)).isEqualTo(2);
            });
        }
    }

    /** Adds an index that leaves too little memory for the registry, which notices that at its next change. */
    private static IndexAllowance.Index fillHeap(EmbeddedMember member) {
        IndexAllowance allowance = member.server().replica().indexes();
        IndexAllowance.Index ballast =
                allowance.add("ballast", "ballast/", allowance.indexes().get(0).estimator());
        AdapterSupport.eventually(() -> {
            allowance.indexes().forEach(index -> index.tryHold(0));
            assertThat(ballast.tryHold(allowance.ceilingBytes() - 25_000)).isTrue();
        });
        return ballast;
    }

    private static long markers(EmbeddedMember member) {
        return member.server()
                .replica()
                .read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Replica.Freshness.LOCAL,
                        Replica.Length.SHORT,
                        store -> StoreOps.read(store, StoreOps.prefix("@sys/registry/dropped/"))
                                .getCount())
                .toCompletableFuture()
                .join();
    }
}
