package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.ServiceKey;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Stores the metadata that Nacos users set on services. It is optional: a service exists as soon as it has an
 * instance. A record is authorized by the permission on what it describes.
 */
record ServiceMetadataStore(Replica replica) {
    private static final String SERVICES = SystemKeys.NACOS_SERVICES;

    private static final int MAX_FIELDS = 32;

    /** The prefix of the records of a namespace, of one of its groups, or of all. */
    private static String prefix(List<String> scope) {
        return scope.stream()
                .map(name -> URLEncoder.encode(name, UTF_8) + "/")
                .collect(Collectors.joining("", SERVICES, ""));
    }

    private static String keyOf(ServiceKey service) {
        return prefix(List.of(service.namespace(), service.group())) + service.service();
    }

    /** Fails unless the caller may write the service that a record describes. */
    CompletionStage<?> authorizeWrite(Caller caller, NacosServiceName service) {
        return mayWriteKey(caller, service)
                ? completedFuture(true)
                : replica.require(caller, Need.writing(service.range()));
    }

    /** Roles from before grants existed have a permission on the record itself. */
    private boolean mayWriteKey(Caller caller, NacosServiceName service) {
        return replica.rights(caller).mayWrite(KeyRange.of(keyOf(service.key()).getBytes(UTF_8)));
    }

    /** This member's revision. A read that starts later sees at least this revision. */
    long revision() {
        return replica.revision();
    }

    /**
     * Replaces a record, unless it was written after a revision. An empty one removes it, unless an instance was written
     * after that revision.
     *
     * @param existed whether the record was there when it was read
     * @return whether it was done
     */
    CompletionStage<Boolean> replace(
            Caller caller, NacosServiceName service, ObjectNode json, boolean existed, long revision) {
        String key = keyOf(service.key());
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(StoreOps.unchanged(key, revision + 1).toBuilder().setResult(Compare.CompareResult.LESS));
        if (existed) {
            txn.addCompare(StoreOps.exists(key));
        }
        if (json.isEmpty()) {
            txn.addCompare(StoreOps.unchangedSince(service.range(), revision)).addSuccess(StoreOps.delete(key));
        } else {
            txn.addSuccess(StoreOps.put(key, ByteString.copyFromUtf8(json.toString()), 0));
        }
        if (mayWriteKey(caller, service)) {
            return StoreOps.transact(replica, caller, txn).thenApply(TxnResponse::getSucceeded);
        }
        // The log can check only single keys, which is enough to notice a grant that has been revoked meanwhile.
        AtomicWriteRequest write = AtomicWriteRequest.newBuilder()
                .setTxn(txn)
                .addPermissionKeys(ByteString.copyFrom(service.range().from()))
                .build();
        return authorizeWrite(caller, service)
                .thenCompose(allowed -> AtomicWrites.execute(replica, caller, write))
                .thenApply(TxnResponse::getSucceeded);
    }

    /** Returns a service's record; empty if it has none. No permission is checked. */
    CompletionStage<ObjectNode> get(ServiceKey service, Freshness freshness) {
        return readService(service, freshness, ServiceMetadataStore::parseWhole);
    }

    private static ObjectNode parseWhole(KeyValue entry) {
        parseService(entry);
        try {
            ObjectNode json = (ObjectNode) RequestJson.parse(entry.getValue().toByteArray());
            json.path(NacosService.CLUSTERS).forEach(ClusterSettings::fromJson);
            return json;
        } catch (IOException e) {
            throw new IllegalArgumentException("not valid JSON", e);
        }
    }

    /** A local read: read the service first, which authorizes the client and makes this read at least as fresh. */
    CompletionStage<Double> protectThreshold(ServiceKey service) {
        return readService(service, Freshness.LOCAL, ServiceMetadataStore::parseService)
                .thenApply(json -> json.path("protectThreshold").asDouble(0));
    }

    private CompletionStage<ObjectNode> readService(
            ServiceKey service, Freshness freshness, Function<KeyValue, ObjectNode> parser) {
        return ServerReads.read(replica, freshness, Length.SHORT, store -> {
            List<KeyValue> found =
                    StoreOps.read(store, StoreOps.key(keyOf(service))).getKvsList();
            ObjectNode json =
                    found.isEmpty() ? null : MalformedRecords.parseOrSkip("Nacos service", found.get(0), parser);
            return json == null ? Json.MAPPER.createObjectNode() : json;
        });
    }

    /**
     * The services that have a record and that the caller may read, without their instances. The records are read in
     * several short turns, and count as memory of the caller's request.
     *
     * @param scope nothing, a namespace, or a namespace and a group
     * @param isWhole whether to include their metadata
     */
    CompletionStage<List<NacosService>> list(Caller caller, List<String> scope, boolean isWhole) {
        Rights rights = replica.rights(caller);
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        List<NacosService> found = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        return PagedScan.ofServer(
                        replica, StoreOps.prefix(prefix(scope)).setRevision(revision()), Freshness.LOCAL, entry -> {
                            NacosService service = MalformedRecords.parseOrSkip(
                                    "Nacos service", entry, one -> parseListed(one, isWhole));
                            if (service == null
                                    || !rights.mayReadAny(service.name().range())) {
                                return Optional.<NacosService>empty();
                            }
                            bytes.addAndGet(384L
                                    + 2L * entry.getKey().size()
                                    + (isWhole ? 8L * entry.getValue().size() : 0));
                            return Optional.of(service);
                        })
                .forEachPage(page -> {
                    found.addAll(page.items());
                    if (!page.isLast()) {
                        replica.memory().checkResponseSize(bytes.get());
                        account.reserve(bytes.get() - account.bytes());
                    }
                    return completedFuture(true);
                })
                .whenComplete((revision, failure) -> account.close())
                .thenApply(revision -> {
                    if (bytes.get() > MemoryBudget.SMALL_BYTES) {
                        caller.reserveForWait(bytes.get());
                    }
                    return found;
                });
    }

    private static NacosService parseListed(KeyValue entry, boolean isWhole) {
        ObjectNode json = isWhole ? parseWhole(entry) : parseService(entry);
        String[] key =
                entry.getKey().toStringUtf8().substring(SERVICES.length()).split("/", 3);
        NacosServiceName name = new NacosServiceName(
                URLDecoder.decode(key[0], UTF_8),
                URLDecoder.decode(key[1], UTF_8),
                json.path("name").asText());
        if (!keyOf(name.key()).equals(entry.getKey().toStringUtf8())) {
            throw new IllegalArgumentException("the namespace or the group in the key is not URL-encoded");
        }
        ObjectNode kept = isWhole
                ? json
                : NacosHttpApi.object()
                        .put("protectThreshold", json.path("protectThreshold").asDouble(0));
        return new NacosService(name, kept, List.of());
    }

    /** A record must describe the service of its key, or it could add to or replace another one in a list. */
    private static ObjectNode parseService(KeyValue entry) {
        ObjectNode json = parseScalars(entry);
        String name = json.path("name").asText("");
        String[] key =
                entry.getKey().toStringUtf8().substring(SERVICES.length()).split("/", 3);
        if (name.isBlank() || key.length < 3 || !key[2].equals(name.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("the field 'name' does not match the key");
        }
        double threshold = json.path("protectThreshold").asDouble(0);
        if (!(threshold >= 0 && threshold <= 1)) {
            throw new IllegalArgumentException("protectThreshold is not from 0 to 1");
        }
        return json;
    }

    /** Parses the fields that are not objects or lists, and cuts their text, so that any record needs little memory. */
    private static ObjectNode parseScalars(KeyValue entry) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        try (JsonParser parser = Json.MAPPER.createParser(entry.getValue().newInput())) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("not a JSON object");
            }
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                if (parser.nextToken().isStructStart() || json.size() == MAX_FIELDS) {
                    parser.skipChildren();
                } else {
                    String text = parser.getValueAsString("");
                    json.put(name, text.substring(0, Math.min(text.length(), NacosLimits.FIELD.maxInt())));
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("not valid JSON", e);
        }
        return json;
    }

    /** Runs an action whenever the metadata of a service may have changed. */
    void onChange(Runnable action) {
        WatchSpec all = WatchSpec.of(StoreOps.range(SERVICES), 0);
        CompletableFuture<WatchStream> stream = new CompletableFuture<>();
        stream.complete(replica.watch(Caller.SERVER, new ChangeListener() {
            @Override
            public void changed(long watchId, WatchEvents events) {
                action.run();
            }

            @Override
            public void compacted(long watchId, long compactedRevision) {
                stream.join().create(all);
                action.run();
            }
        }));
        stream.join().create(all);
    }
}
