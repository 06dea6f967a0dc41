package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.AtomicWriteRequest;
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
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.HealthCheck;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.ServiceKey;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the metadata that Nacos users set on services. It is optional: a service exists as soon as it has an
 * instance. A record is authorized by the permission on what it describes.
 */
final class ServiceMetadataStore {
    private static final String SERVICES = "@sys/nacos/services/";

    /** Within the limits of {@link #SERVICES}. No encoded namespace has this name. */
    private static final String CHECKERS = SERVICES + "@checkers/";

    private static final int BYTES_PER_SCAN = 256 << 10;
    private static final int MAX_FIELDS = 32;

    private final Replica replica;

    ServiceMetadataStore(Replica replica) {
        this.replica = replica;
    }

    private static String groupPrefix(String namespace, String group) {
        return SERVICES + URLEncoder.encode(namespace, UTF_8) + "/" + URLEncoder.encode(group, UTF_8) + "/";
    }

    private static String serviceKey(ServiceKey service) {
        return groupPrefix(service.namespace(), service.group()) + service.service();
    }

    private static String checkerKey(ServiceKey service, String cluster) {
        return Stream.of(service.namespace(), service.group(), service.service(), cluster)
                .map(name -> URLEncoder.encode(name, UTF_8))
                .collect(Collectors.joining("/", CHECKERS, ""));
    }

    /** The key of a record, and the keys of the service that it describes. */
    record Entry(String key, List<KeyRange> described) {
        static Entry of(NacosServiceName service) {
            return new Entry(serviceKey(service.key()), List.of(service.range()));
        }

        static Entry ofChecker(NacosServiceName service, String cluster) {
            return new Entry(checkerKey(service.key(), cluster), List.of(service.range()));
        }
    }

    /** Fails unless the caller may write all that a record describes. */
    CompletionStage<?> authorizeWrite(Caller caller, Entry entry) {
        CompletionStage<?> allowed = completedFuture(true);
        if (!mayWriteKey(caller, entry)) {
            for (KeyRange range : entry.described) {
                allowed = allowed.thenCompose(any -> replica.require(caller, Need.writing(range)));
            }
        }
        return allowed;
    }

    /** Roles from before grants existed have a permission on the record itself. */
    private boolean mayWriteKey(Caller caller, Entry entry) {
        return replica.rights(caller).mayWrite(KeyRange.of(entry.key.getBytes(UTF_8)));
    }

    private CompletionStage<TxnResponse> write(Caller caller, Entry entry, TxnRequest.Builder txn) {
        if (mayWriteKey(caller, entry)) {
            return StoreOps.transact(replica, caller, txn);
        }
        // The log can check only single keys, which is enough to notice a grant that has been revoked meanwhile.
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setTxn(txn);
        entry.described.forEach(range -> write.addPermissionKeys(ByteString.copyFrom(range.from())));
        return authorizeWrite(caller, entry)
                .thenCompose(allowed -> AtomicWrites.execute(replica, caller, write.build()));
    }

    CompletionStage<TxnResponse> put(Caller caller, Entry entry, JsonNode json) {
        return write(
                caller,
                entry,
                TxnRequest.newBuilder()
                        .addSuccess(StoreOps.put(entry.key, ByteString.copyFromUtf8(json.toString()), 0)));
    }

    CompletionStage<TxnResponse> remove(Caller caller, Entry entry) {
        return write(caller, entry, TxnRequest.newBuilder().addSuccess(StoreOps.delete(entry.key)));
    }

    /** This member's revision. A read that starts later sees at least this revision. */
    long revision() {
        return replica.revision();
    }

    /** Removes a service's metadata, unless one of its instances was written after a revision. */
    CompletionStage<TxnResponse> removeUnused(Caller caller, NacosServiceName service, long revision) {
        return write(
                caller,
                Entry.of(service),
                TxnRequest.newBuilder()
                        .addCompare(StoreOps.unchangedSince(service.range(), revision))
                        .addSuccess(StoreOps.delete(serviceKey(service.key()))));
    }

    /**
     * Returns a service's metadata; empty if it has none. This is a local read without a permission check: read the
     * service first, which authorizes the client and makes this read at least as fresh.
     */
    CompletionStage<ObjectNode> get(ServiceKey service) {
        return readService(service, entry -> {
            parseService(entry);
            try {
                return (ObjectNode) RequestJson.parse(entry.getValue().toByteArray());
            } catch (IOException e) {
                throw new IllegalArgumentException("not valid JSON", e);
            }
        });
    }

    /** The health check of a cluster's persistent instances. No permission is checked. */
    CompletionStage<Optional<HealthCheck>> checker(ServiceKey service, String cluster) {
        return replica.read(
                Caller.SERVER,
                Need.NOTHING,
                Freshness.LINEARIZABLE,
                Length.SHORT,
                store -> StoreOps.read(store, StoreOps.key(checkerKey(service, cluster))).getKvsList().stream()
                        .findFirst()
                        .map(record -> MalformedRecords.parseOrSkip(
                                "Nacos health checker",
                                record,
                                any -> Json.MAPPER.convertValue(parseScalars(any), HealthCheck.class))));
    }

    CompletionStage<Double> protectThreshold(ServiceKey service) {
        return readService(service, ServiceMetadataStore::parseService)
                .thenApply(json -> json.path("protectThreshold").asDouble(0));
    }

    private CompletionStage<ObjectNode> readService(ServiceKey service, Function<KeyValue, ObjectNode> parser) {
        return replica.read(Caller.SERVER, Need.NOTHING, Freshness.LOCAL, Length.SHORT, store -> {
            List<KeyValue> found =
                    StoreOps.read(store, StoreOps.key(serviceKey(service))).getKvsList();
            ObjectNode json =
                    found.isEmpty() ? null : MalformedRecords.parseOrSkip("Nacos service", found.get(0), parser);
            return json == null ? Json.MAPPER.createObjectNode() : json;
        });
    }

    /** The services of a group that were created explicitly and that the caller may read. */
    CompletionStage<List<String>> serviceNames(Caller caller, String namespace, String group) {
        Rights rights = replica.rights(caller);
        boolean mayReadAll = rights.mayRead(InstanceKey.ofGroup(namespace, group));
        return list(
                caller,
                groupPrefix(namespace, group),
                "Nacos service",
                name -> mayReadAll || rights.mayReadAny(InstanceKey.ofService(namespace, group, name)),
                entry -> parseService(entry).path("name").asText());
    }

    /**
     * Reads a prefix in several short turns. The result counts as memory of the caller's request.
     *
     * @param filter is given each key without the prefix
     */
    private <T> CompletionStage<List<T>> list(
            Caller caller, String prefix, String kind, Predicate<String> filter, Function<KeyValue, T> parser) {
        Listing<T> listing = new Listing<>(prefix, kind, filter, parser);
        return listing.readRest()
                .whenComplete((found, failure) -> listing.account.close())
                .thenApply(found -> {
                    if (listing.bytes > MemoryBudget.SMALL_BYTES) {
                        caller.reserveForWait(listing.bytes);
                    }
                    return found;
                });
    }

    private final class Listing<T> {
        private final String prefix;
        private final String kind;
        private final Predicate<String> filter;
        private final Function<KeyValue, T> parser;
        private final MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        private final List<T> found = new ArrayList<>();
        private @Nullable RangeCursor cursor;
        private long bytes;

        Listing(String prefix, String kind, Predicate<String> filter, Function<KeyValue, T> parser) {
            this.prefix = prefix;
            this.kind = kind;
            this.filter = filter;
            this.parser = parser;
        }

        CompletionStage<List<T>> readRest() {
            return replica.read(Caller.SERVER, Need.NOTHING, Freshness.LOCAL, Length.LONG, this::readSome)
                    .thenCompose(hasMore -> hasMore ? readRest() : completedFuture(found));
        }

        private boolean readSome(KvStore store) {
            RangeCursor entries =
                    cursor == null ? new RangeCursor(store, StoreOps.prefix(prefix), store.currentRevision()) : cursor;
            cursor = entries;
            for (long read = 0; read < BYTES_PER_SCAN; ) {
                KeyValue entry = entries.next();
                if (entry == null) {
                    return false;
                }
                read += entry.getSerializedSize();
                T item = filter.test(entry.getKey().toStringUtf8().substring(prefix.length()))
                        ? MalformedRecords.parseOrSkip(kind, entry, parser)
                        : null;
                if (item != null) {
                    found.add(item);
                    bytes += (item instanceof JsonNode ? 512 : 96)
                            + 2L * item.toString().length();
                }
            }
            replica.memory().checkResponseSize(bytes);
            account.reserve(bytes - account.bytes());
            return true;
        }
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
