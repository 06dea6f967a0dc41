package io.fairlead.raft.core;

import static java.util.Objects.requireNonNull;

import io.fairlead.raft.message.Entry;
import java.util.AbstractList;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** An immutable list of consecutive log entries, which the log writer and several followers can share. */
final class EntrySlice extends AbstractList<Entry> implements RandomAccess {
    static final EntrySlice EMPTY = new EntrySlice(0, new @Nullable Entry[0]);

    private final long from;
    private final @Nullable Entry[] entries;

    /** Takes ownership of {@code entries}, which must not contain null. */
    EntrySlice(long from, @Nullable Entry[] entries) {
        this.from = from;
        this.entries = entries;
    }

    /** Returns whether this slice holds exactly the entries {@code first} to {@code last}, inclusive. */
    boolean coversExactRange(long first, long last) {
        return from == first && entries.length == last + 1 - first;
    }

    boolean startsAt(long index) {
        return from == index;
    }

    @Override
    public Entry get(int position) {
        return requireNonNull(entries[position]);
    }

    @Override
    public int size() {
        return entries.length;
    }
}
