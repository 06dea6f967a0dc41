package io.fairlead.chaos.real.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Shell;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.server.RestoredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Saves a backup, possibly during another fault, and restores it into a separate cluster after healing. The restored
 * keys must equal the original cluster's keys at the backup's revision. Clients are not affected.
 */
final class RestoreNemesis implements Nemesis {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String TOKEN = "etcd-cluster";

    private final List<String> differences = new ArrayList<>();
    private int compared;
    private @Nullable Path backup;

    @Override
    public Optional<String> prepareCluster(Cluster cluster) {
        return cluster.runsOnJvm()
                ? Shell.findMissingProgram("etcdctl", "timeout")
                : Optional.of("restoring is not supported with --target etcd");
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        for (Member member : cluster.shuffledMembers(random)) {
            if (member.isRunningAndNotPaused()) {
                return saveBackup(cluster, member);
            }
        }
        return "finds no running member to back up";
    }

    private String saveBackup(Cluster cluster, Member member) throws IOException, InterruptedException {
        Path file = member.logFile().resolveSibling("backup.db");
        Files.deleteIfExists(file);
        List<String> command = new ArrayList<>(List.of("timeout", "20", "etcdctl", "--endpoints", member.clientUrl()));
        if (!cluster.user().isEmpty()) {
            command.addAll(List.of("--user", cluster.user() + ":" + cluster.user()));
        }
        member.tls().ifPresent(tls -> command.add("--cacert=" + tls.certificate()));
        command.addAll(List.of("snapshot", "save", file.toString()));
        try {
            Shell.run(command.toArray(String[]::new));
            backup = file;
            return "saves a backup of " + member;
        } catch (IOException e) {
            return "fails to save a backup of " + member;
        }
    }

    @Override
    public boolean needsMajorityToHeal() {
        return true;
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        Path saved = backup;
        backup = null;
        if (saved != null) {
            long revision = KvRestore.verify(saved).newest();
            JsonNode expected = readAllKeys(cluster::postToAnyMember, revision);
            if (!expected.isMissingNode()) {
                compared++;
                restoreAndCompare(cluster, saved, revision, expected);
            }
        }
    }

    /** Posts a JSON request to a member or a cluster. */
    private interface JsonEndpoint {
        JsonNode post(String path, String body) throws IOException, InterruptedException;
    }

    /**
     * Reads all keys at a revision. Returns a missing node if the revision has been compacted or no member responds.
     */
    private static JsonNode readAllKeys(JsonEndpoint members, long revision) throws InterruptedException {
        JsonNode[] found = {MissingNode.getInstance()};
        Condition isKnown = () -> {
            try {
                found[0] =
                        members.post("/v3/kv/range", allKeysRequest(revision)).path("kvs");
                return true;
            } catch (IOException e) {
                return String.valueOf(e.getMessage()).contains("compacted");
            }
        };
        return isKnown.awaitTrue(TIMEOUT) ? found[0] : MissingNode.getInstance();
    }

    /**
     * Builds a range request for all keys, which etcd's API expresses as a zero byte for both the key and the range
     * end.
     */
    private static String allKeysRequest(long revision) {
        return "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"revision\":" + revision + "}";
    }

    private void restoreAndCompare(Cluster cluster, Path saved, long revision, JsonNode expected) throws Exception {
        Member restored = cluster.createStandaloneMember("restored" + compared);
        Path directories = saved.resolveSibling(restored + "-data");
        List<Path> dataDirectories = RestoredCluster.restore(
                saved, KvRestore.Terms.EXACT, restored + "=" + restored.peerUrl(), TOKEN, directories);
        Files.createDirectories(restored.dataDirectory());
        Files.move(dataDirectories.get(0), restored.dataDirectory(), StandardCopyOption.REPLACE_EXISTING);
        Directories.delete(directories);
        restored.start();
        restored.gateway().authenticateAs(cluster.user());
        JsonNode found = readAllKeys(restored.gateway()::post, revision);
        if (found.isMissingNode()) {
            differences.add(restored + " did not return its keys at revision " + revision);
        } else if (!found.equals(expected)) {
            differences.add(restored + " differs from the original cluster at revision " + revision);
        }
        restored.kill();
    }

    @Override
    public boolean isStillNeeded() {
        return compared == 0;
    }

    @Override
    public Map<String, Verdict> verdicts() {
        Verdict verdict = differences.isEmpty()
                ? new Verdict.Linearizable(compared)
                : new Verdict.NotLinearizable(String.join("; ", differences));
        return Map.of(
                "restored backups match the original data",
                compared == 0 ? new Verdict.Unknown("no backup was restored") : verdict);
    }
}
