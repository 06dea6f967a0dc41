package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The revision and kind of each change that one search has found, oldest first. With it, a repeated request reads only
 * the new changes and the rows of its page.
 *
 * <p><b>Threads:</b> those for long reads.
 */
final class HistoryIndex {
    /** The changes that one step examines before other reads can run. */
    private static final int STEP = 2_000;

    private long[] revisions = new long[16];
    private byte[] kinds = new byte[16];
    private int size;
    private long through;

    /** Runs the search on whole revisions, until it has examined {@code maxChanges}. Returns the last revision. */
    interface Reader {
        long read(long from, int maxChanges, Consumer<HistoryRow> found);
    }

    synchronized long heapBytes() {
        return (Long.BYTES + 1L) * revisions.length;
    }

    /** Forgets the changes before {@code from}, searches one step further, and returns the revision that it has reached. */
    synchronized long advance(Reader reader, long from) {
        int expired = 0;
        while (expired < size && revisions[expired] < from) {
            expired++;
        }
        size -= expired;
        System.arraycopy(revisions, expired, revisions, 0, size);
        System.arraycopy(kinds, expired, kinds, 0, size);
        int before = size;
        try {
            through = reader.read(Math.max(from, through + 1), STEP, this::add);
        } catch (RuntimeException e) {
            size = before; // The next request repeats the step.
            throw e;
        }
        return through;
    }

    private void add(HistoryRow row) {
        if (size == revisions.length) {
            revisions = Arrays.copyOf(revisions, size + size / 2);
            kinds = Arrays.copyOf(kinds, revisions.length);
        }
        revisions[size] = row.revision();
        kinds[size++] = (byte) HistoryRow.KINDS.indexOf(row.kind());
    }

    /** Returns a page of the wanted kinds up to a revision, newest first, and puts {@code counts} and {@code total} into the response. */
    synchronized List<HistoryRow> page(
            ObjectNode response, Reader reader, long to, Predicate<String> wanted, ListQuery query) {
        List<Boolean> isWanted = HistoryRow.KINDS.stream().map(wanted::test).toList();
        int[] counts = new int[isWanted.size()];
        int total = 0;
        TreeSet<Integer> positions = new TreeSet<>();
        for (int i = size - 1; i >= 0; i--) {
            if (revisions[i] <= to) {
                counts[kinds[i]]++;
                if (isWanted.get(kinds[i]) && total++ >= query.offset() && positions.size() < query.limit()) {
                    positions.add(i);
                }
            }
        }
        ObjectNode byKind = response.put("total", total).putObject("counts");
        for (int kind = 0; kind < counts.length; kind++) {
            byKind.put(HistoryRow.KINDS.get(kind), counts[kind]);
        }
        return read(reader, positions);
    }

    private List<HistoryRow> read(Reader reader, Set<Integer> ascendingPositions) {
        Deque<HistoryRow> rows = new ArrayDeque<>();
        long revision = 0;
        for (int position : ascendingPositions) {
            if (revisions[position] != revision) {
                revision = revisions[position];
                // A revision can have many changes, of which the page may have only some.
                int first = position;
                while (first > 0 && revisions[first - 1] == revision) {
                    first--;
                }
                AtomicInteger next = new AtomicInteger(first);
                reader.read(revision, 1, row -> {
                    if (ascendingPositions.contains(next.getAndIncrement())) {
                        rows.addFirst(row);
                    }
                });
            }
        }
        return List.copyOf(rows);
    }
}
