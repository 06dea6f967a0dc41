package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.RangeIterator;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key that differs between two revisions.
 *
 * @param key the key
 * @param before its state at the first revision; null if it did not exist
 * @param after its state at the second revision; null if it did not exist
 */
record KeyDifference(
        ByteString key, @Nullable KeyValue before, @Nullable KeyValue after) {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /**
     * Returns the keys of a range that differ between two revisions, in key order. Values are fetched only for modified
     * keys, and a key rewritten with the same value is omitted.
     */
    static List<KeyDifference> betweenRevisions(ClusterClient client, RequestRange range, long from, long to) {
        RangeIterator older = new RangeIterator(client, range, from, true);
        RangeIterator newer = new RangeIterator(client, range, to, true);
        List<KeyDifference> found = new ArrayList<>();
        KeyValue before = nextOrNull(older);
        KeyValue after = nextOrNull(newer);
        while (before != null || after != null) {
            int order = compareKeys(before, after);
            KeyValue first = Objects.requireNonNull(order <= 0 ? before : after);
            if (order != 0
                    || first.getModRevision() != Objects.requireNonNull(after).getModRevision()) {
                KeyValue old = order <= 0 ? fetchKeyAtRevision(client, first.getKey(), older.revision()) : null;
                KeyValue now = order >= 0 ? fetchKeyAtRevision(client, first.getKey(), newer.revision()) : null;
                if (old == null || now == null || !old.getValue().equals(now.getValue())) {
                    found.add(new KeyDifference(first.getKey(), old, now));
                }
            }
            before = order <= 0 ? nextOrNull(older) : before;
            after = order >= 0 ? nextOrNull(newer) : after;
        }
        return found;
    }

    /** Compares two keys, with null (an exhausted iterator) sorting last. At least one must be non-null. */
    private static int compareKeys(@Nullable KeyValue before, @Nullable KeyValue after) {
        if (before == null) {
            return 1;
        }
        return after == null ? -1 : ORDER.compare(before.getKey(), after.getKey());
    }

    private static @Nullable KeyValue nextOrNull(RangeIterator keys) {
        return keys.hasNext() ? keys.next() : null;
    }

    private static @Nullable KeyValue fetchKeyAtRevision(ClusterClient client, ByteString key, long revision) {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(key).setRevision(revision).build();
        List<KeyValue> found = client.callIdempotent("etcdserverpb.KV/Range", request, RangeResponse.parser())
                .getKvsList();
        return found.isEmpty() ? null : found.get(0);
    }

    /** Prints the difference in diff style: the old value after a minus sign, and the new value after a plus sign. */
    void print(Terminal terminal) {
        terminal.out().println(terminal.colorize(Terminal.Color.BOLD, "@@ " + Escapes.singleLine(key)));
        if (before != null) {
            terminal.out().println(terminal.colorize(Terminal.Color.BAD, "- " + Escapes.singleLine(before.getValue())));
        }
        if (after != null) {
            terminal.out().println(terminal.colorize(Terminal.Color.GOOD, "+ " + Escapes.singleLine(after.getValue())));
        }
    }
}
