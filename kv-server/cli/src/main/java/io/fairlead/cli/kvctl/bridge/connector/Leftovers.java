package io.fairlead.cli.kvctl.bridge.connector;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.cli.kvctl.bridge.Finding;
import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.cli.kvctl.bridge.Round;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.zookeeper.data.Stat;

/** Finds what would be lost with the peer, because the bridge cannot copy it or was not told to. */
record Leftovers(BridgeScope scope, Round round) {
    private static final int MAX_ZNODES = 50_000;
    private static final String UNSELECTED = "not selected: add --prefix to copy them, or --exclude to leave them";
    private static final String LOCK_RULE = "never copied: stop all users of a lock before one of them moves";

    void inConsul(HttpPeer http) {
        http.get("/v1/session/list")
                .forEach(one -> report(
                        "session '" + one.path("Name").asText() + "' on "
                                + one.path("Node").asText(),
                        "sessions and their locks are " + LOCK_RULE));
        http.get("/v1/query")
                .forEach(one ->
                        report("prepared query " + one.path("Name").asText(), "Fairlead has no prepared queries"));
        Set<String> unselected = new HashSet<>();
        new ConsulKeys(http, List.of(), Set::of).read("", "&keys", key -> addIfUnselected(key.asText(), unselected));
        unselected.forEach(top -> report("keys " + top, UNSELECTED));
    }

    private void addIfUnselected(String key, Set<String> tops) {
        if (!key.endsWith("/")
                && !scope.isExcluded(key)
                && scope.prefixes().stream().noneMatch(key::startsWith)) {
            tops.add(topOf(key));
        }
    }

    private static String topOf(String key) {
        int slash = key.indexOf('/', 1);
        return slash < 0 ? key : key.substring(0, slash + 1);
    }

    void inNacos(NacosClient nacos) {
        Set<String> missing = new HashSet<>(scope.namespaces().values());
        for (JsonNode one : nacos.send("GET", "/console/namespaces", "").json().required("data")) {
            String id = one.path("namespace").asText("");
            String namespace = id.isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : id;
            if (missing.remove(namespace)) {
                inOtherGroups(namespace, new NacosDocuments(nacos, namespace, null));
            } else if (one.path("configCount").asInt() > 0 || mayHaveServices(nacos, namespace)) {
                reportNamespace(namespace);
            }
        }
        missing.forEach(namespace ->
                round.report(Kind.NOTE, "namespace " + namespace, "Nacos lists no namespace with this ID"));
    }

    private static boolean mayHaveServices(NacosClient nacos, String namespace) {
        HttpPeer.Response response = nacos.send(
                "GET",
                "/ns/catalog/services",
                HttpPeer.form("namespaceId", namespace, "hasIpCount", true, "pageNo", 1, "pageSize", 1));
        return response.status() == 403 || response.json().path("count").asInt() > 0;
    }

    private void inOtherGroups(String namespace, DataStore documents) {
        if (scope.group() != null) {
            documents.list().keySet().stream()
                    .filter(name -> !scope.isExcluded(name))
                    .map(name -> DocumentName.parse(name).group())
                    .filter(group -> !group.equals(scope.group()))
                    .distinct()
                    .forEach(group -> report("documents " + namespace + "/" + group, "not selected by --group"));
        }
    }

    void inFairlead(HttpPeer http) {
        for (String path : List.of("/registry/v1/namespaces", "/config/v1/namespaces")) {
            http.get(path)
                    .json()
                    .required("namespaces")
                    .valueStream()
                    .map(one -> one.path("namespace").asText(one.asText()))
                    .filter(name -> !scope.namespaces().containsValue(name))
                    .forEach(this::reportNamespace);
        }
        scope.namespaces()
                .values()
                .forEach(namespace -> inOtherGroups(namespace, new FairleadDocuments(http, namespace, null, "")));
        round.report(Kind.NOTE, "keys, znodes and locks", "at a Fairlead peer, only the keys of --prefix are examined");
    }

    private void reportNamespace(String namespace) {
        report("namespace " + namespace, "not selected: add --namespace");
    }

    /** Reports ephemeral znodes, and those with data that no prefix selects. {@code isSkipped} prunes the tree. */
    void inZooKeeper(ZooKeeperSession session, Predicate<String> isSkipped) {
        Set<Finding> found = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of("/"));
        for (int visited = 0; !pending.isEmpty() && visited < MAX_ZNODES; visited++) {
            String path = pending.remove();
            Stat stat = new Stat();
            try {
                session.find(zooKeeper -> zooKeeper.getChildren(path, false, stat)).orElse(List.of()).stream()
                        .map(name -> TreePaths.childPath(path, name))
                        .filter(isSkipped.negate())
                        .forEach(pending::add);
            } catch (RejectedException e) {
                report("znode " + path, "cannot be read: " + e.getMessage());
            }
            boolean isDubbo = (path + "/").startsWith("/dubbo/");
            if (stat.getEphemeralOwner() != 0) {
                found.add(
                        isDubbo
                                ? new Finding(
                                        Kind.REGISTERED, TreePaths.parent(path), "Dubbo clients still use ZooKeeper")
                                : new Finding(
                                        Kind.NOT_COPIED,
                                        "znodes in " + TreePaths.parent(path),
                                        "ephemeral znodes are " + LOCK_RULE));
            } else if (stat.getDataLength() > 0
                    && scope.prefixes().stream()
                            .noneMatch(root -> (path + "/").startsWith(TreePaths.childPath(root, "")))
                    // Dubbo's other znodes have only the address of their creator.
                    && (!isDubbo || path.matches("/dubbo/(config/[^/]+|[^/]+/(configurators|routers))/.+"))) {
                found.add(new Finding(
                        Kind.NOT_COPIED, "znodes " + (isDubbo ? TreePaths.parent(path) : topOf(path)), UNSELECTED));
            }
        }
        found.forEach(round::report);
        if (!pending.isEmpty()) {
            report("znodes", "only " + MAX_ZNODES + " were examined for locks: use --exclude");
        }
    }

    private void report(String subject, String detail) {
        round.report(Kind.NOT_COPIED, subject, detail);
    }
}
