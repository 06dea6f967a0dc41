package io.fairlead.server.adapter.consul;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.ConsulAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A snapshot of stored records, all from one revision, and the Consul keys and sessions that they make up. Immutable. */
final class ConsulKvSnapshot {
    private final KvLayout layout;
    private final long revision;
    private final long restoredRevision;
    private final Map<String, KeyValue> records = new LinkedHashMap<>();

    /**
     * The number of times a key was locked. Stored as JSON.
     *
     * @param flags the key's flags, unless it has a {@link LastWrite}
     */
    record LockCount(long flags, long locks) {}

    /**
     * The attributes that a write stores in addition to the value, as JSON. Separate from {@link LockCount}, so that a
     * plain write does not depend on the count.
     *
     * @param locked whether the key was held after the write
     */
    record LastWrite(long flags, boolean locked) {}

    private ConsulKvSnapshot(KvLayout layout, long revision, long restoredRevision, List<KeyValue> found) {
        this.layout = layout;
        this.revision = revision;
        this.restoredRevision = restoredRevision;
        found.forEach(record -> records.put(record.getKey().toStringUtf8(), record));
    }

    /** Passes an empty snapshot of the store's newest revision to {@code read}, which reads at that revision. */
    static <T> T atNewest(KvStore store, KvLayout layout, Function<ConsulKvSnapshot, T> read) {
        while (true) {
            long revision = store.currentRevision();
            try {
                return read.apply(new ConsulKvSnapshot(layout, revision, store.restoredRevision(), List.of()));
            } catch (RefusedException e) {
                // Repeated only if a newer revision was written and compacted during the read.
                if (e.reason() != KvError.COMPACTED) {
                    throw e;
                }
            }
        }
    }

    /** Returns a snapshot of ranges at this revision. {@code admit} sees each record, and throws to end the read. */
    ConsulKvSnapshot read(KvStore store, Collection<RangeRequest> ranges, Consumer<KeyValue> admit) {
        List<KeyValue> found = new ArrayList<>();
        for (RangeRequest range : ranges) {
            RangeCursor cursor = new RangeCursor(store, range.toBuilder(), revision);
            for (KeyValue record = cursor.next(); record != null; record = cursor.next()) {
                admit.accept(record);
                found.add(record);
            }
        }
        return withRecords(found, revision);
    }

    /** Returns a snapshot of one session at this revision. */
    ConsulKvSnapshot readSession(KvStore store, String id) {
        return read(store, List.of(StoreOps.key(KvLayout.SESSIONS + id).build()), any -> {});
    }

    /** Returns this snapshot without the records of some sessions. */
    ConsulKvSnapshot withoutSessions(Set<String> ids) {
        if (ids.isEmpty()) {
            return this;
        }
        ConsulKvSnapshot rest = withRecords(List.copyOf(records.values()), revision);
        ids.forEach(id -> rest.records.remove(KvLayout.SESSIONS + id));
        return rest;
    }

    /** Returns a snapshot of the same ranges, as a later transaction read them. */
    ConsulKvSnapshot withRecords(List<KeyValue> found, long laterRevision) {
        return new ConsulKvSnapshot(layout, laterRevision, restoredRevision, found);
    }

    /** The ranges that must be read to evaluate the operations. They leave out the keys that the user may not read. */
    static Set<RangeRequest> requiredRanges(KvLayout layout, List<KvOperation> operations, Rights rights) {
        // These come first, so that a record that another operation reads with its value replaces them.
        Set<RangeRequest> requests = new LinkedHashSet<>();
        List<KeyRange> ranges = new ArrayList<>();
        for (KvOperation operation : operations) {
            if (operation.deletesTree()) {
                for (String kind : List.of(KvLayout.LOCK_HOLDER, KvLayout.LOCK_DELAY)) {
                    requests.add(StoreOps.prefix(kind + operation.key())
                            .setKeysOnly(true)
                            .build());
                }
                continue;
            }
            // The request has been authorized for a single key. If that has changed since, the key must not seem to be
            // missing.
            for (KeyRange values : operation.readsTree()
                    ? layout.readableRanges(operation.key(), true, rights)
                    : layout.valueRanges(operation.key(), false)) {
                ranges.add(values);
                KvLayout.COMPANIONS.forEach(kind -> ranges.add(layout.companionRange(kind, values)));
            }
            if (operation.needsSession()) {
                ranges.add(KvLayout.single(KvLayout.SESSIONS + operation.session()));
            }
        }
        ranges.forEach(range -> requests.add(rangeRequest(range)));
        return requests;
    }

    long revision() {
        return revision;
    }

    /** See {@link KvStore#restoredRevision}. */
    long restoredRevision() {
        return restoredRevision;
    }

    /** The revision at which a store key was last written; 0 if it does not exist. */
    long modRevision(String name) {
        KeyValue record = records.get(name);
        return record == null ? 0 : record.getModRevision();
    }

    /** The Consul keys with a prefix that have a record of this kind. */
    Set<String> keysWith(String kind, String prefix) {
        String start = kind + prefix;
        return records.keySet().stream()
                .filter(name -> name.startsWith(start))
                .map(name -> name.substring(kind.length()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** New copies of all keys that have a value or a companion record, by name. */
    SortedMap<String, KeyState> keys() {
        SortedMap<String, KeyState> keys = new TreeMap<>();
        for (String name : records.keySet()) {
            if (!name.startsWith(KvLayout.SESSIONS)) {
                String prefix = KvLayout.COMPANIONS.stream()
                        .filter(name::startsWith)
                        .findFirst()
                        .orElse(layout.keyPrefix());
                keys.computeIfAbsent(name.substring(prefix.length()), this::key);
            }
        }
        return keys;
    }

    /** A new copy of a key, which need not exist. */
    KeyState key(String key) {
        KeyState state = new KeyState(key);
        LockCount count = parse(KvLayout.LOCK_COUNT + key, LockCount.class).orElse(new LockCount(0, 0));
        LastWrite last = parse(KvLayout.LAST_WRITE + key, LastWrite.class).orElse(new LastWrite(count.flags(), false));
        KeyValue held = records.get(KvLayout.LOCK_HOLDER + key);
        state.flags = last.flags();
        state.lockIndex = count.locks();
        state.session = held == null ? null : held.getValue().toStringUtf8();
        state.hasLockDelay = records.containsKey(KvLayout.LOCK_DELAY + key);
        KeyValue value = records.get(layout.keyPrefix() + key);
        if (value != null) {
            state.value = value.getValue();
            state.lease = value.getLease();
            state.createIndex = value.getCreateRevision();
            state.modifyIndex = value.getModRevision();
            if (held == null && last.locked() && modRevision(KvLayout.LAST_WRITE + key) == state.modifyIndex) {
                // The holder has ended, which must move the index although it does not write the value. That took a
                // revision, so no later write has this index. After a restore it may belong to the lost history.
                state.modifyIndex = Math.max(state.modifyIndex + 1, restoredRevision);
            }
        }
        return state;
    }

    @Nullable ConsulSession session(String id) {
        KeyValue record = records.get(KvLayout.SESSIONS + id);
        return record == null ? null : ConsulSession.parse(record);
    }

    private <T> Optional<T> parse(String name, Class<T> type) {
        KeyValue record = records.get(name);
        return record == null
                ? Optional.empty()
                : Optional.ofNullable(MalformedRecords.parseOrSkip(
                        "Consul flag or lock record",
                        record,
                        any -> ConsulAttributes.fromJson(record.getValue().toStringUtf8(), type)));
    }

    static RangeRequest rangeRequest(KeyRange range) {
        RangeRequest.Builder request = RangeRequest.newBuilder().setKey(startOf(range));
        return (range.isSingle() ? request : request.setRangeEnd(endOf(range))).build();
    }

    /** The start of a range in a request, where a key cannot be empty. */
    static ByteString startOf(KeyRange range) {
        return ByteString.copyFrom(range.from().length == 0 ? new byte[1] : range.from());
    }

    /** The end of a range in a request, where a zero byte means no end. */
    static ByteString endOf(KeyRange range) {
        byte[] to = range.to();
        return ByteString.copyFrom(to == null ? new byte[1] : to);
    }
}
