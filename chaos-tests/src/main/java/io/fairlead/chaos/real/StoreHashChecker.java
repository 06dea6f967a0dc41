package io.fairlead.chaos.real;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.fairlead.chaos.check.Verdict;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Checks that all members have the same data, by comparing the hashes of their keys and values at one revision. */
final class StoreHashChecker {
    private static final long TIMEOUT_SECONDS = 30;

    private StoreHashChecker() {}

    /** Compares the members' hashes. All members must be running. */
    static Verdict check(Cluster cluster) throws ExecutionException, InterruptedException, TimeoutException {
        Map<String, Integer> hashes = new TreeMap<>();
        long revision = 0;
        for (Member member : cluster.members()) {
            try (Client client = ClientSession.etcdClientBuilder(member).build()) {
                // A linearizable read guarantees that the member has applied the revision to hash.
                long memberRevision = client.getKVClient()
                        .get(ByteSequence.from(new byte[] {'x'}))
                        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .getHeader()
                        .getRevision();
                if (memberRevision < revision) {
                    return new Verdict.NotLinearizable(member + " is at revision " + memberRevision
                            + ", although another member had already reached " + revision);
                }
                revision = revision == 0 ? memberRevision : revision;
                hashes.put(
                        member.name(),
                        client.getMaintenanceClient()
                                .hashKV(member.clientUrl(), revision)
                                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .getHash());
            }
        }
        return hashes.values().stream().distinct().count() == 1
                ? new Verdict.Linearizable(hashes.size())
                : new Verdict.NotLinearizable("at revision " + revision + ", the members' hashes differ: " + hashes);
    }
}
