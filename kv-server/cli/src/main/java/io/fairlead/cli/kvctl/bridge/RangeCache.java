package io.fairlead.cli.kvctl.bridge;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.RangeIterator;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Reads a range of keys again and again, and fetches only the values that have changed. Unlike a watch, each read proves
 * that it is current. <b>Threads:</b> one.
 */
public final class RangeCache<T> {
    /** With more changes than this, one scan is faster than single reads. */
    private static final int MAX_SINGLE_READS = 50;

    private record Parsed<T>(long revision, Optional<T> value) {}

    private final KeyClient keys;
    private final RequestRange range;
    private final Function<KeyValue, Optional<T>> parser;
    private Map<String, Parsed<T>> entries = Map.of();
    private long revision;

    public RangeCache(KeyClient keys, KeyRange range, Function<KeyValue, Optional<T>> parser) {
        this.keys = keys;
        byte[] end = range.to();
        this.range = new RequestRange(
                ByteString.copyFrom(range.from()), end == null ? RequestRange.OPEN : ByteString.copyFrom(end));
        this.parser = parser;
    }

    /** The store's revision at the last read; 0 if that has failed. */
    public long revision() {
        return revision;
    }

    /** Passes on each key with its value, unless the parser has skipped it. */
    public void read(BiConsumer<String, T> consumer) {
        long before = revision;
        revision = 0;
        long now = keys.read(range.key(), 0).getHeader().getRevision();
        if (before == 0 || now < before) {
            entries = Map.of(); // The cluster may have been replaced by one that uses the same revisions.
        }
        if (now != before && (entries.isEmpty() || !scan(now, true))) {
            scan(now, false);
        }
        revision = now;
        entries.forEach((key, parsed) -> parsed.value().ifPresent(value -> consumer.accept(key, value)));
    }

    private boolean scan(long at, boolean keysOnly) {
        Map<String, Parsed<T>> found = new HashMap<>();
        int singleReads = 0;
        for (RangeIterator all = new RangeIterator(keys.client(), range, at, keysOnly); all.hasNext(); ) {
            KeyValue one = all.next();
            String key = LosslessUtf8.decode(one.getKey());
            Parsed<T> parsed = entries.get(key);
            if (parsed == null || parsed.revision() != one.getModRevision()) {
                if (keysOnly && ++singleReads > MAX_SINGLE_READS) {
                    return false;
                }
                parsed = new Parsed<>(
                        one.getModRevision(),
                        parser.apply(keysOnly ? keys.read(one.getKey(), at).getKvs(0) : one));
            }
            found.put(key, parsed);
        }
        entries = found;
        return true;
    }
}
