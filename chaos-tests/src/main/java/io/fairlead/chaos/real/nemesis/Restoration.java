package io.fairlead.chaos.real.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.Directories;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Shell;
import io.fairlead.kv.KvRestore;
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
final class Restoration implements Nemesis {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String TOKEN = "etcd-cluster";

    private final List<String> differences = new ArrayList<>();
    private int compared;
    private @Nullable Path backup;

    @Override
    public Optional<String> prepare(Cluster cluster) {
        return cluster.isOnJava()
                ? Shell.lacks("etcdctl", "timeout")
                : Optional.of("restoring is not supported with --target etcd");
    }

    @Override
    public String strike(Cluster cluster, RandomGenerator random) throws Exception {
        for (Member member : cluster.shuffled(random)) {
            if (member.isAwake()) {
                return save(cluster, member);
            }
        }
        return "finds no running member to back up";
    }

    private String save(Cluster cluster, Member member) throws IOException, InterruptedException {
        Path file = member.log().resolveSibling("backup.db");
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
    public boolean needsMajority() {
        return true;
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        Path saved = backup;
        backup = null;
        if (saved != null) {
            long revision = KvRestore.verify(saved).newest();
            JsonNode expected = keys(cluster::ask, revision);
            if (!expected.isMissingNode()) {
                compared++;
                compare(cluster, saved, revision, expected);
            }
        }
    }

    /** Posts a JSON request to a member or a cluster. */
    private interface Answering {
        JsonNode ask(String path, String body) throws IOException, InterruptedException;
    }

    /**
     * Reads all keys at a revision. Returns a missing node if the revision has been compacted or no member responds.
     */
    private static JsonNode keys(Answering members, long revision) throws InterruptedException {
        JsonNode[] found = {MissingNode.getInstance()};
        Condition isKnown = () -> {
            try {
                found[0] = members.ask("/v3/kv/range", all(revision)).path("kvs");
                return true;
            } catch (IOException e) {
                return String.valueOf(e.getMessage()).contains("compacted");
            }
        };
        return isKnown.holdsWithin(PATIENCE) ? found[0] : MissingNode.getInstance();
    }

    /**
     * Builds a range request for all keys, which etcd's API expresses as a zero byte for both the key and the range
     * end.
     */
    private static String all(long revision) {
        return "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"revision\":" + revision + "}";
    }

    private void compare(Cluster cluster, Path saved, long revision, JsonNode expected) throws Exception {
        Member restored = cluster.aside("restored" + compared);
        Path directories = saved.resolveSibling(restored + "-data");
        List<Path> made = RestoredCluster.restore(
                saved, KvRestore.Terms.EXACT, restored + "=" + restored.peerUrl(), TOKEN, directories);
        Files.createDirectories(restored.data());
        Files.move(made.get(0), restored.data(), StandardCopyOption.REPLACE_EXISTING);
        Directories.delete(directories);
        restored.start();
        restored.gateway().askAs(cluster.user());
        JsonNode found = keys(restored.gateway()::post, revision);
        if (found.isMissingNode()) {
            differences.add(restored + " did not return its keys at revision " + revision);
        } else if (!found.equals(expected)) {
            differences.add(restored + " differs from the original cluster at revision " + revision);
        }
        restored.kill();
    }

    @Override
    public Map<String, Verdict> verdicts() {
        return Map.of(
                "restored backups match the original data",
                differences.isEmpty()
                        ? new Verdict.Linearizable(compared)
                        : new Verdict.NotLinearizable(String.join("; ", differences)));
    }
}
