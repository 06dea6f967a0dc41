package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads instances and their events from the store, at the current or an earlier revision. */
final class InstanceLoader {
    private static final String KIND = "instance";
    private static final int EVENT_OVERHEAD_BYTES = 512;

    private InstanceLoader() {}

    /**
     * The instances at a revision.
     *
     * @param snapshot null if they did not fit
     * @param heapBytes their size, see {@link HeapSizes}
     */
    record LoadResult(@Nullable RegistrySnapshot snapshot, long heapBytes, long revision) {}

    /**
     * Reads the instances of some ranges, which must be in order. This is a long read.
     *
     * @param catalogRevision a revision since which the catalog has not changed
     * @param known its instances are shared instead of being parsed again, where they are the same
     * @param fits is given the memory that is used in addition to {@code known}. Once it returns false, the instances
     *     are only measured.
     * @throws RefusedException if the revision is compacted or in the future
     */
    static LoadResult load(
            KvStore store,
            List<KeyRange> ranges,
            long revision,
            long catalogRevision,
            RegistrySnapshot known,
            LongPredicate fits) {
        Load load = new Load(known, fits);
        ranges.forEach(range -> StoreOps.scan(store, range, revision, load::add));
        RegistrySnapshot.Builder builder = load.builder;
        if (builder == null) {
            return new LoadResult(null, load.heapBytes, revision);
        }
        builder.advanceTo(revision, catalogRevision);
        return new LoadResult(builder.build(), load.heapBytes, revision);
    }

    private static final class Load {
        /** The place of a shared instance in the builder and in the new snapshot. */
        private static final int REFERENCE_BYTES = 48;

        private final RegistrySnapshot known;
        private final LongPredicate fits;
        private RegistrySnapshot.@Nullable Builder builder = new RegistrySnapshot.Builder(RegistrySnapshot.EMPTY);
        private @Nullable ServiceKey lastService;
        private long heapBytes;
        private long additionalBytes;

        Load(RegistrySnapshot known, LongPredicate fits) {
            this.known = known;
            this.fits = fits;
        }

        void add(KeyValue record) {
            InstanceKey key = keyOrSkip(record);
            if (key == null) {
                return;
            }
            RegisteredInstance old = known.find(key);
            boolean isShared = old != null && old.revision() == record.getModRevision();
            RegisteredInstance instance = isShared ? old : readOrSkip(key, record);
            if (instance == null) {
                return;
            }
            ServiceKey service = ServiceKey.of(key);
            long serviceBytes = service.equals(lastService) ? 0 : HeapSizes.of(service);
            long instanceBytes = HeapSizes.of(instance);
            lastService = service;
            heapBytes += serviceBytes + instanceBytes;
            additionalBytes += serviceBytes + (isShared ? REFERENCE_BYTES : instanceBytes);
            if (builder == null || !fits.test(additionalBytes)) {
                builder = null;
            } else if (isShared) {
                builder.addShared(key, instance);
            } else {
                builder.add(key, instance);
            }
        }
    }

    /** The instance that a lease belongs to; null if it has any key that is not of that instance, such as a lock. */
    static @Nullable Instance ofLease(KvStore store, long lease) {
        List<ByteString> keys = new ArrayList<>();
        store.leaseKeys(lease, key -> keys.add(ByteString.copyFrom(key)) && keys.size() < 4);
        if (keys.isEmpty() || !keys.get(0).startsWith(ByteString.copyFromUtf8(InstanceKey.KEY_PREFIX))) {
            return null;
        }
        try {
            InstanceKey key = InstanceKey.parse(keys.get(0));
            return List.of(
                                    key.storeKey(),
                                    ConnectionCountStore.keyOf(key),
                                    ByteString.copyFromUtf8(CheckSecrets.keyOf(key)))
                            .containsAll(keys)
                    ? StoredInstance.read(store, key).instance()
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Converts a store event to a registry event; null if it is not about a valid instance.
     *
     * @param timeOf returns the time of a revision
     * @throws RefusedException if the event is at the compacted revision, and needs the value that was compacted
     */
    static @Nullable RegistryEvent toRegistryEvent(Event event, LongUnaryOperator timeOf) {
        if (!event.hasPrevKv()
                && (event.getType() == Event.EventType.DELETE || event.getKv().getVersion() > 1)) {
            throw RefusedException.of(KvError.COMPACTED);
        }
        RegisteredInstance before = event.hasPrevKv() ? readOrSkip(event.getPrevKv()) : null;
        RegisteredInstance after = event.getType() == Event.EventType.DELETE ? null : readOrSkip(event.getKv());
        RegistryEvent converted = RegistryEvent.of(
                event, before, after, () -> timeOf.applyAsLong(event.getKv().getModRevision()));
        return converted == null || converted.instance().instance().key().isNode() ? null : converted;
    }

    /**
     * Reads the events of the readable instances in a range since a revision. This is a long read.
     *
     * @param limit the maximum number of events; the newest are returned
     */
    static List<RegistryEvent> readEvents(KvStore store, KeyRange range, Rights rights, long from, int limit) {
        ArrayDeque<Event> newest = new ArrayDeque<>();
        AtomicLong bytes = new AtomicLong();
        AtomicBoolean isCut = new AtomicBoolean();
        RefusedException.throwIfError(store.changes(range, from, true, event -> {
            if (!isReadable(event, rights)) {
                return;
            }
            newest.add(event);
            bytes.addAndGet(sizeOf(event));
            while (bytes.get() > RegistryLimits.HISTORY_BYTES.max() && newest.size() > 1) {
                bytes.addAndGet(-sizeOf(newest.remove()));
                isCut.set(true);
            }
        }));
        List<RegistryEvent> events = new ArrayList<>();
        while (events.size() < limit && !newest.isEmpty()) {
            RegistryEvent one = toRegistryEvent(newest.removeLast(), store::timeOf);
            if (one != null) {
                events.add(one);
            }
        }
        if (isCut.get() && events.size() < limit) {
            RegistryLimits.HISTORY_BYTES.count();
        }
        Collections.reverse(events);
        return events;
    }

    private static boolean isReadable(Event event, Rights rights) {
        return rights.isRoot()
                || rights.mayRead(KeyRange.of(event.getKv().getKey().toByteArray()));
    }

    private static long sizeOf(Event event) {
        return EVENT_OVERHEAD_BYTES + (long) event.getSerializedSize();
    }

    /** Parses the key of a record; null if it is malformed. */
    static @Nullable InstanceKey keyOrSkip(KeyValue record) {
        return MalformedRecords.parseOrSkip(KIND, record, any -> InstanceKey.parse(record.getKey()));
    }

    /** Parses a record; null if it is malformed. */
    static @Nullable RegisteredInstance readOrSkip(KeyValue record) {
        InstanceKey key = keyOrSkip(record);
        return key == null ? null : readOrSkip(key, record);
    }

    /** Parses the value of a record; null if it is malformed. */
    static @Nullable RegisteredInstance readOrSkip(InstanceKey key, KeyValue record) {
        return MalformedRecords.parseOrSkip(KIND, record, any -> read(key, record));
    }

    /**
     * Parses one instance.
     *
     * @throws IllegalArgumentException if the value is not a valid instance, or belongs to another key
     */
    static RegisteredInstance read(InstanceKey key, KeyValue keyValue) {
        Instance instance = InstanceJson.read(keyValue.getValue());
        if (!key.isOf(instance)) {
            throw new IllegalArgumentException("the value belongs to another instance");
        }
        return new RegisteredInstance(
                instance, keyValue.getLease(), keyValue.getModRevision(), keyValue.getCreateRevision());
    }
}
