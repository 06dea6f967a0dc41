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
 * Saves a backup, whatever else is broken, and makes a cluster of it when all is well again: that one must hold what was there
 * at the backup's revision. No client notices.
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
                : Optional.of("what an etcd restores is the business of its own tests");
    }

    @Override
    public String strike(Cluster cluster, RandomGenerator random) throws Exception {
        for (Member member : cluster.shuffled(random)) {
            if (member.isAwake()) {
                return save(cluster, member);
            }
        }
        return "finds nobody who could save a backup";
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
            return "finds that " + member + " gives no backup";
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

    /** Whoever answers questions in JSON. */
    private interface Answering {
        JsonNode ask(String path, String body) throws IOException, InterruptedException;
    }

    /** What was there at a revision; missing if that has been compacted meanwhile, or nobody answers. */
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

    /** A request for every key; a zero byte stands for the first one, and as the end for none. */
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
            differences.add(restored + " does not say what there is at revision " + revision);
        } else if (!found.equals(expected)) {
            differences.add(restored + " has other keys than there were at revision " + revision);
        }
        restored.kill();
    }

    @Override
    public Map<String, Verdict> verdicts() {
        return Map.of(
                "restored clusters hold what was there",
                differences.isEmpty()
                        ? new Verdict.Linearizable(compared)
                        : new Verdict.NotLinearizable(String.join("; ", differences)));
    }
}
