package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryEdit;
import io.fairlead.server.service.registry.RegistryEditor.Prepared;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node, service and check operations of one transaction. They become conditions and writes that are committed in the
 * same log entry as its key operations.
 *
 * <p><b>Threads:</b> any; an evaluation runs on one.
 */
final class CatalogTxn {
    private static final List<String> TYPES = List.of("Node", "Service", "Check");
    private static final Set<String> VERBS = Set.of("get", "set", "cas", "delete", "delete-cas");
    private static final Set<String> NODE_FIELDS =
            UnsupportedInput.normalized("ID Node Address Datacenter TaggedAddresses Meta CreateIndex ModifyIndex");

    private final CatalogWriter writer;
    private final ConsulCatalogJson format;
    private final ConsulNamespaces namespaces;
    private final WebRequest request;
    private final Caller caller;
    private final SortedMap<Integer, Operation> operations = new TreeMap<>();

    /** The {@code item} is the node, service or check. */
    private record Operation(String type, String verb, RegistryScope scope, String node, JsonBody item) {
        /** Whether the item is a node or one of its own checks, which all scopes share. */
        boolean isOfNode(@Nullable ObjectNode found) {
            return type.equals("Node")
                    || (type.equals("Check")
                            && (found == null ? item : item.child(found))
                                    .get("ServiceID")
                                    .text()
                                    .isEmpty());
        }
    }

    /** The results and the failures, by the position of their operation in the transaction. */
    record Outcome(SortedMap<Integer, ObjectNode> results, SortedMap<Integer, String> failures) {
        static final Outcome NONE = new Outcome(Collections.emptySortedMap(), Collections.emptySortedMap());

        /** Fills in the indexes of what the transaction has written. */
        SortedMap<Integer, ObjectNode> resultsAt(long revision) {
            for (ObjectNode result : results.values()) {
                for (JsonNode item : result) {
                    for (String index : List.of("CreateIndex", "ModifyIndex")) {
                        if (item.path(index).asLong() == RegistryEdit.PENDING) {
                            ((ObjectNode) item).put(index, revision);
                        }
                    }
                }
            }
            return results;
        }
    }

    CatalogTxn(CatalogWriter writer, ConsulCatalogJson format, ConsulNamespaces namespaces, WebRequest request) {
        this.writer = writer;
        this.format = format;
        this.namespaces = namespaces;
        this.request = request;
        this.caller = request.caller();
    }

    /** Takes an operation of the request if it is about the catalog. */
    boolean add(int position, JsonBody body) {
        for (String type : TYPES) {
            JsonBody operation = body.get(type);
            if (operation.isPresent()) {
                String verb = operation.get("Verb").text();
                if (!VERBS.contains(verb)) {
                    throw new WebException(400, "Unknown " + type + " operation: '" + verb + "'");
                }
                JsonBody item = operation.get(type);
                UnsupportedInput.check(item);
                String node =
                        (type.equals("Service") ? operation : item).get("Node").text();
                operations.put(position, new Operation(type, verb, namespaces.of(request, body), node, item));
                return true;
            }
        }
        return false;
    }

    /** The position in the transaction of the key operation with an index. */
    int positionOfKeyOperation(int index) {
        int position = index;
        for (int taken : operations.keySet()) {
            position += taken <= position ? 1 : 0;
        }
        return position;
    }

    boolean isEmpty() {
        return operations.isEmpty();
    }

    boolean isReadOnly() {
        return operations.values().stream().allMatch(operation -> operation.verb.equals("get"));
    }

    /** Evaluates the operations on the present catalog. The result is empty if that has to be repeated. */
    CompletionStage<Optional<Prepared<Outcome>>> prepare() {
        return writer.registry().editor().prepare(caller, Length.LONG, edit -> new Evaluation(edit).run());
    }

    /**
     * Completes an attempt. The result is false if it must be repeated: without a commit, only a second evaluation shows
     * that the catalog was the same when the keys were read.
     *
     * @param revision that of the commit; 0 if there was none
     */
    CompletionStage<Boolean> confirm(Prepared<Outcome> prepared, long revision, boolean hasKeys) {
        if (revision != 0) {
            return writer.registry().editor().awaitVisible(prepared).thenApply(visible -> true);
        }
        return !hasKeys
                ? completedFuture(true)
                : prepare()
                        .thenApply(again ->
                                again.isPresent() && again.get().result().equals(prepared.result()));
    }

    private final class Evaluation {
        private final RegistryEdit edit;

        private final Rights rights;
        private final Catalog original;

        /** The nodes, services and checks that earlier operations have written. */
        private final Set<Map.Entry<RegistryScope, String>> written = new HashSet<>();

        /** In the scope of the current operation. */
        private CatalogChanges changes;

        Evaluation(RegistryEdit edit) {
            this.edit = edit;
            changes = writer.changesOf(edit, RegistryScope.DEFAULT);
            rights = edit.rights();
            original = changes.catalog();
            changes.requireNodes();
        }

        private Catalog readable() {
            return changes.catalog().readableBy(rights);
        }

        Outcome run() {
            Outcome outcome = new Outcome(new TreeMap<>(), new TreeMap<>());
            for (Map.Entry<Integer, Operation> entry : operations.entrySet()) {
                Operation operation = entry.getValue();
                changes = writer.changesOf(edit, operation.scope);
                try {
                    ObjectNode item = switch (operation.type) {
                        case "Node" -> node(operation);
                        case "Service" -> service(operation);
                        default -> check(operation);
                    };
                    if (item != null) {
                        outcome.results.put(
                                entry.getKey(), Json.MAPPER.createObjectNode().set(operation.type, item));
                    }
                } catch (WebException failed) {
                    if (failed.status() != 500) {
                        throw failed;
                    }
                    outcome.failures.put(entry.getKey(), String.valueOf(failed.getMessage()));
                }
            }
            return outcome;
        }

        /**
         * Runs an operation.
         *
         * @param what names the item in messages
         * @param find renders the item, and makes the transaction depend on its record
         * @return the item, unless it is deleted
         */
        private @Nullable ObjectNode run(
                Operation operation,
                String what,
                Function<Catalog, @Nullable ObjectNode> find,
                Runnable set,
                Runnable delete) {
            ObjectNode now = find.apply(readable());
            if (operation.verb.equals("get")) {
                if (now == null) {
                    throw new WebException(500, what + " doesn't exist");
                }
                return now;
            }
            boolean deletes = operation.verb.startsWith("delete");
            // A record has one index for a service and its checks, which an earlier operation may have moved.
            boolean isFirstWrite = written.add(
                    Map.entry(operation.isOfNode(now) ? RegistryScope.DEFAULT : operation.scope, Node.folded(what)));
            ObjectNode compared = now != null && isFirstWrite
                    ? find.apply(original.in(operation.scope).readableBy(rights))
                    : now;
            long index = compared == null ? 0 : compared.path("ModifyIndex").asLong();
            boolean isStale = index != operation.item.get("ModifyIndex").json().asLong() || (deletes && now == null);
            if (operation.verb.endsWith("cas") && isStale) {
                throw new WebException(500, "failed to " + (deletes ? "delete " : "set ") + what + ", index is stale");
            }
            (deletes ? delete : set).run();
            return deletes ? null : find.apply(changes.catalog());
        }

        private @Nullable ObjectNode node(Operation operation) {
            String id = operation.item.get("ID").text();
            Node withId = id.isEmpty() || !operation.verb.equals("get")
                    ? null
                    : changes.catalog().nodeWithId(id);
            String name = withId != null
                    ? withId.name()
                    : operation.verb.equals("get") && operation.node.isEmpty() ? id : operation.node;
            requireName(name);
            return run(
                    operation,
                    "node \"" + name + "\"",
                    catalog -> {
                        Node node = catalog.node(name);
                        changes.dependOnNode(name);
                        return node == null ? null : format.node(node);
                    },
                    () -> {
                        UnsupportedInput.checkOthers(operation.item, NODE_FIELDS);
                        NodeDefinition wanted = NodeDefinition.parse(operation.item, "Meta");
                        changes.putNode(wanted.address().isEmpty() ? wanted.withAddress(name) : wanted);
                    },
                    () -> changes.deregisterNode(name, request.warnings()));
        }

        private static void requireName(String node) {
            if (node.isBlank()) {
                throw new WebException(500, "Must provide node");
            }
        }

        private NodeScope requireNode(String name) {
            Node node = changes.catalog().node(name);
            if (node == null) {
                throw new WebException(500, "Missing node registration");
            }
            changes.dependOnNode(name);
            return new NodeScope(node, node.address(), false, true);
        }

        private @Nullable RegisteredInstance first(Stream<RegisteredInstance> candidates) {
            RegisteredInstance found =
                    candidates.min(NodeScope.precedence(rights)).orElse(null);
            if (found != null) {
                var unused = edit.get(found.instance().key());
            }
            return found;
        }

        private @Nullable ObjectNode service(Operation operation) {
            requireName(operation.node);
            String id = operation
                    .item
                    .get("ID")
                    .textOr(operation.item.get("Service").text());
            NodeScope scope = NodeScope.ofName(operation.node, true);
            return run(
                    operation,
                    "service \"" + id + "\" on node \"" + operation.node + "\"",
                    catalog -> {
                        RegisteredInstance found = first(scope.withServiceId(catalog, id));
                        return found == null ? null : ConsulCatalogJson.service(found);
                    },
                    () -> changes.putService(
                            requireNode(operation.node), ServiceDefinition.ofCatalog(operation.item), List.of(), true),
                    () -> writer.choose(caller, rights, scope.withServiceId(changes.catalog(), id))
                            .ifPresent(found -> edit.remove(found.key(), CatalogWriteRoutes.REMOVAL_REASON)));
        }

        private @Nullable ObjectNode check(Operation operation) {
            requireName(operation.node);
            String id = operation
                    .item
                    .get("CheckID")
                    .textOr(operation.item.get("Name").text());
            NodeScope scope = NodeScope.ofName(operation.node, true);
            return run(
                    operation,
                    "check \"" + id + "\" on node \"" + operation.node + "\"",
                    catalog -> findCheck(catalog, scope, id),
                    () -> {
                        CatalogCheck check = CatalogCheck.parse(operation.item);
                        NodeScope known = requireNode(operation.node);
                        Instance holder = CatalogWriteRoutes.holderOf(caller, writer, changes, known, check);
                        if (holder == null) {
                            throw new WebException(500, "Missing service registration");
                        }
                        changes.putCheck(known, holder, check.check(), check.description());
                    },
                    () -> writer.choose(caller, rights, scope.withCheckId(changes.catalog(), id))
                            .ifPresent(found -> changes.removeCheck(found, id)));
        }

        private @Nullable ObjectNode findCheck(Catalog catalog, NodeScope scope, String id) {
            Node node = catalog.node(scope.node().name());
            if (node == null) {
                return null;
            }
            RegisteredInstance holder = first(scope.withCheckId(catalog, id));
            RegisteredInstance instance = holder != null && catalog.scope().contains(holder.instance()) ? holder : null;
            List<Check> checks = instance == null ? CatalogChecks.of(node) : CatalogChecks.of(instance.instance());
            return checks.stream()
                    .filter(check -> check.id().equals(id))
                    .map(check -> ConsulCatalogJson.check(node, instance, check))
                    .map(json -> json.path("ServiceTags").isEmpty() ? json.putNull("ServiceTags") : json)
                    .findFirst()
                    .orElse(null);
        }
    }
}
