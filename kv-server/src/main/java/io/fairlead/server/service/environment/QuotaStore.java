package io.fairlead.server.service.environment;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Lists and changes the quotas of namespaces. A user sees those in which it may read something; only root changes them.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 *
 * @param replica has the store
 */
public record QuotaStore(Replica replica) {
    /** The value that removes a field of a quota. */
    public static final long UNLIMITED = -1;

    /** The usage of a namespace, and the fields of its quota that are set. */
    public record Row(String namespace, NamespaceUsage used, Map<Kind, Long> quota) {}

    /** Returns one namespace, or up to {@code max} if {@code namespace} is empty. */
    public CompletionStage<List<Row>> list(Caller caller, String namespace, int max) {
        return replica.read(
                caller, Need.listing(StoreOps.range(SystemKeys.ROOT)), Freshness.LINEARIZABLE, Length.LONG, store -> {
                    requireFeature();
                    Rights rights = replica.rights(caller);
                    if (!namespace.isEmpty() && !NamespaceStore.isVisible(namespace, rights)) {
                        throw new AuthException(rights.denial());
                    }
                    List<String> names = namespace.isEmpty()
                            ? store.namespaces(name -> NamespaceStore.isVisible(name, rights), max)
                            : List.of(namespace);
                    return names.stream()
                            .map(name -> new Row(name, store.namespaceUsage(name), quotaOf(store, name)))
                            .toList();
                });
    }

    private void requireFeature() {
        if (!replica.supports(Feature.NAMESPACE_QUOTAS)) {
            throw ConfigException.conflict(
                    "quotas need feature level " + Feature.NAMESPACE_QUOTAS.level() + "; upgrade all members");
        }
    }

    private static Map<Kind, Long> quotaOf(KvStore store, String namespace) {
        Map<Kind, Long> fields = new EnumMap<>(Kind.class);
        Limit quota = store.limits().quotas().get(namespace);
        if (quota != null) {
            Limit.OF_NAMESPACE.stream().filter(quota::isLimited).forEach(kind -> fields.put(kind, quota.max(kind)));
        }
        return fields;
    }

    /** Changes the given fields of a quota, and keeps the others. */
    public CompletionStage<Row> set(Caller caller, String namespace, Map<Kind, Long> changes) {
        DocumentId.checkName("namespace", namespace);
        return update(caller, namespace, quota -> {
            quota.putAll(changes);
            quota.values().removeIf(value -> value == UNLIMITED);
        });
    }

    /** Removes a quota. Fails if there is none. */
    public CompletionStage<Row> remove(Caller caller, String namespace) {
        return update(caller, namespace, quota -> {
            if (quota.isEmpty()) {
                throw ConfigException.notFound("namespace " + namespace + " has no quota");
            }
            quota.clear();
        });
    }

    private CompletionStage<Row> update(Caller caller, String namespace, Consumer<Map<Kind, Long>> change) {
        return OptimisticUpdate.run(
                "the quota of the namespace " + namespace,
                attempt -> replica.read(
                                caller,
                                Need.ROOT,
                                Freshness.LINEARIZABLE,
                                Length.SHORT,
                                store -> write(caller, store, namespace, change))
                        .thenCompose(written -> written));
    }

    private CompletionStage<Optional<Row>> write(
            Caller caller, KvStore store, String namespace, Consumer<Map<Kind, Long>> change) {
        requireFeature();
        String key = Limits.QUOTA_PREFIX + namespace;
        long revision = StoreOps.read(store, StoreOps.key(key)).getKvsList().stream()
                .mapToLong(KeyValue::getModRevision)
                .findFirst()
                .orElse(0);
        Row row = new Row(namespace, store.namespaceUsage(namespace), quotaOf(store, namespace));
        change.accept(row.quota);
        String text = row.quota.entrySet().stream()
                .map(field -> field.getKey().fieldName() + "=" + field.getValue())
                .collect(Collectors.joining(" "));
        // A full store accepts it, because that is when an operator needs to set one.
        AtomicWriteRequest.Builder write =
                AtomicWriteRequest.newBuilder().setIgnoresQuota(replica.alarms().contains(AlarmType.NOSPACE));
        write.getTxnBuilder()
                .addCompare(StoreOps.unchanged(key, revision))
                .addSuccess(
                        text.isEmpty() ? StoreOps.delete(key) : StoreOps.put(key, ByteString.copyFromUtf8(text), 0));
        return AtomicWrites.execute(replica, caller, write.build())
                .thenApply(response -> response.getSucceeded() ? Optional.of(row) : Optional.empty());
    }
}
