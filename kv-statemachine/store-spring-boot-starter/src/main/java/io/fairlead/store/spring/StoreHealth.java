package io.fairlead.store.spring;

import io.fairlead.store.ClusterStatus;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The result of the health indicator. It is {@code UP} while the store serves operations, even if a member is down. */
record StoreHealth(String status, Map<String, Object> details) {
    static StoreHealth of(FairleadStore store) {
        StoreStatus status = store.status();
        ClusterStatus cluster = store.clusterStatus();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("mode", store.isEmbedded() ? "embedded" : "connected");
        details.put("state", status.state().name());
        status.problem().ifPresent(problem -> details.put("problem", problem));
        details.put("failureTolerance", cluster.failureTolerance());
        details.put(
                "members", cluster.members().stream().map(StoreHealth::describe).toList());
        return new StoreHealth(status.state() == StoreStatus.State.READY ? "UP" : "DOWN", details);
    }

    private static Map<String, Object> describe(ClusterStatus.Member member) {
        return new TreeMap<>(Map.of(
                "address", member.address(),
                "leader", member.isLeader(),
                "voter", member.isVoter(),
                "reachable", member.isReachable(),
                "lagEntries", member.lagEntries()));
    }
}
