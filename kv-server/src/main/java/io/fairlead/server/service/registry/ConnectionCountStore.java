package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the connection counts that instances report. They change constantly and do not belong in an instance's
 * history, so they have separate keys, which are attached to the instance's lease.
 *
 * <p><b>Threads:</b> any.
 */
final class ConnectionCountStore implements ChangeListener {
    static final String KEY_PREFIX = SystemKeys.INSTANCE_LOADS;
    private static final KeyRange ALL = KeyRange.ofPrefix(KEY_PREFIX.getBytes(StandardCharsets.UTF_8));

    private static final int LOAD_BYTES = 96;
    private static final int MAX_DIGITS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionCountStore.class);

    private final Replica replica;
    private final long maxLoads;

    /** By the fingerprint of the instance's path. */
    private final Map<Long, Load> loads = new ConcurrentHashMap<>();

    private final WatchStream stream;

    private record Load(long revision, long connections) {}

    ConnectionCountStore(Replica replica) {
        this.replica = replica;
        this.maxLoads = replica.indexes().allowedBytes() / 8 / LOAD_BYTES;
        this.stream = replica.watch(Caller.SERVER, this);
        stream.create(WatchSpec.of(ALL, 0));
    }

    /** The count that an instance last reported; 0 if it has reported none. */
    long connections(InstanceKey key) {
        Load load = loads.get(Fingerprints.of(key.path()));
        return load == null ? 0 : load.connections;
    }

    /** Stores a reported count, unless it is unchanged. The permission on the instance's key covers it. */
    CompletionStage<Void> report(Caller caller, InstanceKey key, long lease, long connections) {
        if (connections(key) == connections) {
            return CompletableFuture.completedFuture(null);
        }
        PutRequest request = PutRequest.newBuilder()
                .setKey(keyOf(key))
                .setValue(ByteString.copyFromUtf8(Long.toString(connections)))
                .setLease(lease)
                .build();
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().addPermissionKeys(key.storeKey());
        write.getTxnBuilder().addSuccessBuilder().setRequestPut(request);
        CompletionStage<KvResult> written = AtomicWrites.submit(replica, caller, write.build());
        return written.thenAccept(result -> {
            // The heartbeat that carries the report has succeeded, and must not look as if it had failed.
            if (!result.exceededLimits().isEmpty()) {
                return;
            }
            if (!result.isError()
                    || (result.error() != KvError.NO_SPACE && result.error() != KvError.LEASE_NOT_FOUND)) {
                RefusedException.throwIfError(result);
            }
        });
    }

    /** The key that holds an instance's report. */
    static ByteString keyOf(InstanceKey key) {
        return ByteString.copyFromUtf8(KEY_PREFIX + key.path());
    }

    /** Reads the existing counts after the watch is created, so that no update is missed in between. */
    @Override
    public void created(long watchId, long revision) {
        var unused = ServerReads.localLong(replica, store -> {
                    StoreOps.scan(store, ALL, store.currentRevision(), this::put);
                    return true;
                })
                .exceptionally(failure -> {
                    LOG.warn(
                            "cannot read the connection counts of instances; they are unknown until the next"
                                    + " report: cause={}",
                            failure.toString());
                    return false; // They report again.
                });
    }

    private void put(KeyValue keyValue) {
        Load load = MalformedRecords.parseOrSkip("connection count", keyValue, ConnectionCountStore::parse);
        long path = path(keyValue);
        if (load == null) {
            loads.remove(path); // An invalid value counts as no report.
        } else if (loads.size() < maxLoads || loads.containsKey(path)) {
            loads.merge(path, load, (old, now) -> old.revision > now.revision ? old : now);
        } else {
            RegistryLimits.LOADS.count();
        }
    }

    private static Load parse(KeyValue keyValue) {
        var unused = InstanceKey.parse(KEY_PREFIX, keyValue.getKey());
        if (keyValue.getValue().size() > MAX_DIGITS) {
            throw new IllegalArgumentException("the value is not a number");
        }
        return new Load(
                keyValue.getModRevision(), Long.parseLong(keyValue.getValue().toStringUtf8()));
    }

    private static long path(KeyValue keyValue) {
        return Fingerprints.of(keyValue.getKey().toStringUtf8().substring(KEY_PREFIX.length()));
    }

    @Override
    public void changed(long watchId, WatchEvents events) {
        for (Event event : events.events()) {
            if (event.getType() == Event.EventType.DELETE) {
                loads.remove(path(event.getKv()));
            } else {
                put(event.getKv());
            }
        }
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        loads.clear(); // Some instances may have been removed in the meantime.
        stream.create(WatchSpec.of(ALL, 0));
    }
}
