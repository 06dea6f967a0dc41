package io.fairlead.chaos.real.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Simulates the loss of a member's disk. Healing removes the member from the cluster and adds it as a new member. */
final class ReplacementNemesis implements Nemesis {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<Member> lost = new ArrayList<>();

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        Member chosen = cluster.membersAllowedToLoseData()
                .get(random.nextInt(cluster.membersAllowedToLoseData().size()));
        chosen.kill();
        lost.add(chosen);
        return chosen + " loses its disk";
    }

    @Override
    public boolean needsMajorityToHeal() {
        return true;
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Member member : lost) {
            replaceMember(cluster, member);
        }
        lost.clear();
    }

    /** Removes a member from the cluster, and adds it again with an empty data directory. */
    static void replaceMember(Cluster cluster, Member member) throws IOException, InterruptedException {
        member.kill();
        member.wipeData();
        Condition isRemoved = () -> {
            cluster.restartOtherExitedMembers(member);
            List<String> ids = findMemberIds(cluster, member);
            for (String id : ids) {
                cluster.postToAnyMember("/v3/cluster/member/remove", "{\"ID\":\"" + id + "\"}");
            }
            return ids.isEmpty();
        };
        Condition isAdded = () -> {
            boolean isListed = !findMemberIds(cluster, member).isEmpty();
            if (!isListed) {
                cluster.postToAnyMember("/v3/cluster/member/add", "{\"peerURLs\":[\"" + member.peerUrl() + "\"]}");
            }
            return isListed;
        };
        if (!isRemoved.awaitTrue(TIMEOUT) || !isAdded.awaitTrue(TIMEOUT)) {
            throw new IllegalStateException("timed out replacing member " + member);
        }
        member.setJoinExistingCluster();
        member.start();
    }

    private static List<String> findMemberIds(Cluster cluster, Member member) throws IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        for (JsonNode each :
                cluster.postToAnyMember("/v3/cluster/member/list", "{}").path("members")) {
            if (each.path("peerURLs").toString().contains(member.peerUrl())) {
                ids.add(each.path("ID").asText());
            }
        }
        return ids;
    }
}
