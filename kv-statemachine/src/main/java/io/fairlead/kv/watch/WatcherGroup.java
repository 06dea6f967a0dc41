package io.fairlead.kv.watch;

import io.fairlead.kv.KeyRange;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watchers that have the same range and options. Each message is built once for the whole group.
 *
 * <p><b>Threads:</b> any thread may read the size and the immutable range and options. Only the watch worker thread
 * uses the rest. Both parts share one object to save memory, because there may be hundreds of thousands of groups.
 */
final class WatcherGroup implements Comparable<WatcherGroup> {
    private final byte[] from;
    private final byte @Nullable [] to; // The same array as "from" for a single key; null for no upper bound.
    private final boolean withPrevious;
    private final boolean withPuts;
    private final boolean withDeletes;
    private final int maxPartBytes;

    private volatile int size;
    private long registeredRevision;
    private @Nullable Watcher first;
    private @Nullable EventDelivery pendingDelivery;

    WatcherGroup(WatchSpec spec) {
        KeyRange range = spec.range();
        from = range.from();
        to = range.isSingle() ? from : range.to();
        withPrevious = spec.withPrevious();
        withPuts = spec.withPuts();
        withDeletes = spec.withDeletes();
        maxPartBytes = spec.maxPartBytes();
    }

    KeyRange range() {
        return to == from ? KeyRange.of(from) : KeyRange.between(from, to);
    }

    boolean wantsPreviousVersions() {
        return withPrevious;
    }

    int maxPartBytes() {
        return maxPartBytes;
    }

    boolean acceptsEventType(WatchedChange change) {
        return change.change().isDeletion() ? withDeletes : withPuts;
    }

    boolean containsKey(byte[] key) {
        return startsAtOrBefore(key) && endsAfter(key);
    }

    boolean startsAtOrBefore(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0;
    }

    boolean endsAfter(byte[] key) {
        return to == null
                || (to == from ? Arrays.compareUnsigned(key, from) <= 0 : Arrays.compareUnsigned(key, to) < 0);
    }

    /** Orders groups by start key. Ties are broken by range end and options. */
    @Override
    public int compareTo(WatcherGroup other) {
        int order = Arrays.compareUnsigned(from, other.from);
        if (order == 0) {
            order = compareRangeEnd(other);
        }
        if (order == 0) {
            order = Integer.compare(optionBits(), other.optionBits());
        }
        return order != 0 ? order : Integer.compare(maxPartBytes, other.maxPartBytes);
    }

    /** Compares the ends of two ranges. A single-key range ends immediately after its key. */
    int compareRangeEnd(WatcherGroup other) {
        byte[] end = to;
        byte[] otherEnd = other.to;
        if (end == null || otherEnd == null) {
            return Boolean.compare(end == null, otherEnd == null);
        }
        int order = Arrays.compareUnsigned(end, otherEnd);
        return order != 0 ? order : Boolean.compare(end == from, otherEnd == other.from);
    }

    private int optionBits() {
        return (withPrevious ? 4 : 0) + (withPuts ? 2 : 0) + (withDeletes ? 1 : 0);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WatcherGroup group && compareTo(group) == 0;
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(from) * 31 + optionBits();
    }

    /** Returns the revision after which the applier has queued every change in this group's range. */
    long registeredRevision() {
        return registeredRevision;
    }

    void setRegisteredRevision(long revision) {
        registeredRevision = revision;
    }

    boolean isEmpty() {
        return first == null;
    }

    int size() {
        return size;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the watch worker thread writes the size.
    void add(Watcher watcher) {
        size++;
        Watcher next = first;
        watcher.next = next;
        if (next != null) {
            next.previous = watcher;
        }
        first = watcher;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the watch worker thread writes the size.
    void remove(Watcher watcher) {
        size--;
        Watcher previous = watcher.previous;
        Watcher next = watcher.next;
        if (previous == null) {
            first = next;
        } else {
            previous.next = next;
        }
        if (next != null) {
            next.previous = previous;
        }
        watcher.previous = null;
        watcher.next = null;
    }

    void forEach(Consumer<Watcher> visitor) {
        for (Watcher watcher = first; watcher != null; watcher = watcher.next) {
            visitor.accept(watcher);
        }
    }

    /** Returns the events that are being collected for this group, or null if there are none. */
    @Nullable EventDelivery pendingDelivery() {
        return pendingDelivery;
    }

    void setPendingDelivery(@Nullable EventDelivery delivery) {
        pendingDelivery = delivery;
    }
}
