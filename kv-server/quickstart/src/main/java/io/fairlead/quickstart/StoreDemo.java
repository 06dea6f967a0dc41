package io.fairlead.quickstart;

import io.fairlead.kv.proto.HashKVResponse;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The key-value demo: writes keys, reads them from every member, kills the leader, and verifies that no write is lost.
 */
final class StoreDemo {
    private static final int WRITES = 1000;
    private static final String PREFIX = "/demo/";

    private final LocalCluster cluster;
    private final PrintStream out;
    private final Map<String, String> acknowledged = new HashMap<>();

    StoreDemo(LocalCluster cluster, PrintStream out) {
        this.cluster = cluster;
        this.out = out;
    }

    void run() {
        writeKeys(1, 0, WRITES);
        out.printf("wrote %d keys through member n1; each write is on disk on a majority of members%n", WRITES);
        for (int member = 1; member <= LocalCluster.SIZE; member++) {
            verifyAcknowledgedWrites(member);
            out.printf("member n%d: a linearizable read returns all %d keys%n", member, acknowledged.size());
        }

        int leader = cluster.findLeader();
        int survivor = leader % LocalCluster.SIZE + 1;
        try (EtcdClient client = new EtcdClient(LocalCluster.clientPort(survivor), 5000)) {
            client.put(PREFIX + "warm", "up");
            acknowledged.put(PREFIX + "warm", "up");
            cluster.kill(leader);
            long killed = System.nanoTime();
            out.printf("killed the leader, n%d, with SIGKILL%n", leader);
            client.put(PREFIX + "after", "the kill");
            acknowledged.put(PREFIX + "after", "the kill");
            out.printf(
                    "the next write, through n%d, succeeded after %d ms%n",
                    survivor, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed));
        }
        writeKeys(survivor, WRITES, WRITES);
        verifyAcknowledgedWrites(survivor);
        out.printf(
                "no write was lost: n%d has all %d keys; the leader is now n%d%n",
                survivor, acknowledged.size(), cluster.findLeader());

        cluster.startMember(leader);
        cluster.awaitReady(leader);
        verifyAcknowledgedWrites(leader);
        compareHashes();
        out.printf("n%d restarted and caught up; all members have the same revision and the same hash%n", leader);
        new LeaseDemo(cluster, out).run(cluster.findLeader());
    }

    private void writeKeys(int member, int from, int count) {
        try (EtcdClient client = new EtcdClient(LocalCluster.clientPort(member), 5000)) {
            for (int i = from; i < from + count; i++) {
                String key = PREFIX + String.format("%06d", i);
                client.put(key, "value " + i);
                acknowledged.put(key, "value " + i);
            }
        }
    }

    private void verifyAcknowledgedWrites(int member) {
        try (EtcdClient client = new EtcdClient(LocalCluster.clientPort(member), 10_000)) {
            Map<String, String> found = new HashMap<>();
            client.getPrefix(PREFIX)
                    .getKvsList()
                    .forEach(kv ->
                            found.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
            acknowledged.forEach((key, value) -> {
                if (!value.equals(found.get(key))) {
                    throw new LocalCluster.ClusterException("member n" + member + " has lost the acknowledged write "
                            + key + ": expected '" + value + "', found '" + found.get(key) + "'");
                }
            });
        }
    }

    private void compareHashes() {
        long revision = 0;
        int hash = 0;
        for (int member = 1; member <= LocalCluster.SIZE; member++) {
            try (EtcdClient client = new EtcdClient(LocalCluster.clientPort(member), 10_000)) {
                if (member == 1) {
                    revision = client.getPrefix(PREFIX).getHeader().getRevision();
                }
                HashKVResponse response = client.hashKv(revision);
                if (member > 1 && response.getHash() != hash) {
                    throw new LocalCluster.ClusterException(
                            "members n1 and n" + member + " have different contents at revision " + revision);
                }
                hash = response.getHash();
            }
        }
    }
}
