package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.io.IOException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Requests a leadership transfer to a random other member. */
final class TransferNemesis implements Nemesis {
    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        Optional<Member> leader = cluster.findLeader();
        Member next = cluster.shuffledMembers(random).stream()
                .filter(member -> !leader.equals(Optional.of(member)))
                .findFirst()
                .orElseThrow();
        if (leader.isEmpty()) {
            return "finds no leader";
        }
        String id = next.fetchStatus().at("/header/member_id").asText();
        try {
            leader.get().gateway().post("/v3/maintenance/transfer-leadership", "{\"targetID\":\"" + id + "\"}");
            return leader.get() + " transfers leadership to " + next;
        } catch (IOException e) {
            return leader.get() + " fails to transfer leadership to " + next + ": " + e.getMessage();
        }
    }

    /** Does nothing, because a leadership transfer needs no healing. */
    @Override
    public void heal(Cluster cluster) {}
}
