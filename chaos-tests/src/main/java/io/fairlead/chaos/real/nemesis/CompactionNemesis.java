package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Compacts the key history up to a recent revision, and defragments the store. */
final class CompactionNemesis implements Nemesis {
    private static final int MAX_RETAINED_REVISIONS = 100;

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        Member member = cluster.shuffledMembers(random).get(0);
        long revision = Math.max(
                1, member.fetchStatus().at("/header/revision").asLong() - random.nextInt(MAX_RETAINED_REVISIONS));
        try {
            member.gateway().post("/v3/kv/compaction", "{\"revision\":" + revision + ",\"physical\":true}");
            member.gateway().post("/v3/maintenance/defragment", "{}");
            return "compacts up to revision " + revision;
        } catch (IOException e) {
            return "fails to compact up to revision " + revision + ": " + e.getMessage();
        }
    }

    /** Does nothing, because a compaction cannot be undone. */
    @Override
    public void heal(Cluster cluster) {}
}
