package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams a range response from one view, in parts that consist of complete protobuf fields. Together the parts equal
 * the output of {@link RangeQuery}. The range is scanned twice, because the total length must be sent first.
 *
 * <p><b>Threads:</b> one at a time; any thread may call {@link #close}.
 *
 * <p><b>Memory:</b> one part and one value, plus all keys if the request sorts or filters them.
 */
public final class RangeStreamer {
    private static final int KEYS_PER_CANCEL_CHECK = 64;

    private final View view;
    private final RangeRequest request;
    private final long at;
    private final int partBytes;
    private final Fields fields;
    private final BooleanSupplier isCanceled;
    private final HeldView held;
    private long bytes;
    private byte @Nullable [] first;
    /** The encoded {@code more} and {@code count} fields, which follow the keys in the response. */
    private final ProtoWriter trailer = new ProtoWriter(16);

    /** The part of the range that has not been returned yet, for requests in key order. */
    private KeyRange remainingRange;

    private long remainingKeys;

    /** The matching keys of a request that sorts or filters; null for a plain scan in key order. */
    private @Nullable SortedKeys sorted;

    private int sortedRead;

    /** The protobuf field numbers of a response type; 0 for a field that the type lacks. */
    public enum Fields {
        /** The field numbers of {@code RangeResponse}. */
        FOUND(RangeQuery.KVS, RangeQuery.MORE, RangeQuery.COUNT),
        /** The field numbers of {@code DeleteRangeResponse}. */
        DELETED(3, 0, 2);

        private final int versions;
        private final int more;
        private final int count;

        Fields(int versions, int more, int count) {
            this.versions = versions;
            this.more = more;
            this.count = count;
        }
    }

    /**
     * Starts a streamed read. The request must be validated, and must not be count-only.
     *
     * @param view owned by this object until {@link #close}
     * @param partBytes the target size of a part
     * @param isCanceled returns true if the client has canceled the request
     */
    public RangeStreamer(View view, RangeRequest request, Fields fields, int partBytes, BooleanSupplier isCanceled) {
        this.isCanceled = isCanceled;
        this.view = view;
        held = new HeldView(view);
        this.request = request;
        this.fields = fields;
        this.partBytes = partBytes;
        at = Math.max(request.getRevision(), 0);
        remainingRange = KeyRange.of(
                request.getKey().toByteArray(), request.getRangeEnd().toByteArray());
    }

    /**
     * Computes the length of the response.
     *
     * @param maxKeyBytes the memory limit for sorting keys
     * @return false if that limit is exceeded or the request is canceled
     */
    public boolean measureResponseSize(long maxKeyBytes) {
        ViewReader keySpace = new ViewReader(view);
        if (RangeQuery.isUnfilteredInKeyOrder(request)) {
            return measureSizeInKeyOrder(keySpace);
        } else {
            SortedKeys keys = new SortedKeys(request, maxKeyBytes);
            if (!keys.collectAndSort(keySpace, remainingRange, at, version -> serializedSizeOf(keySpace, version))) {
                return false;
            }
            for (int i = 0; i < keys.size(); i++) {
                bytes += ProtoWriter.messageSize(fields.versions, keys.versionSize(i));
            }
            sorted = keys;
            held.allowAbort();
            encodeTrailer(keys.hasMore(), keys.totalKeysInRange());
        }
        return true;
    }

    /**
     * Measures a response in key order. It also builds the first part, which is usually the only one; later values are
     * not read yet.
     */
    private boolean measureSizeInKeyOrder(ViewReader keySpace) {
        boolean withValues = !request.getKeysOnly();
        ProtoWriter part = new ProtoWriter(512);
        KeyRange range = remainingRange;
        long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
        long[] count = {0};
        boolean[] more = {false};
        keySpace.scan(range, at, withValues, version -> {
            if (count[0] == limit || part.size() >= partBytes) {
                more[0] = true;
                remainingRange = KeyRange.between(version.key(), range.to());
                return false;
            }
            count[0]++;
            version.writeTo(part, fields.versions, withValues);
            return true;
        });
        bytes = part.size();
        if (more[0] && count[0] < limit) {
            more[0] = false;
            keySpace.scan(remainingRange, at, false, version -> {
                if (count[0] == limit) {
                    more[0] = true;
                    return false;
                }
                count[0]++;
                if (++remainingKeys % KEYS_PER_CANCEL_CHECK == 0 && isCanceled.getAsBoolean()) {
                    return false;
                }
                bytes += ProtoWriter.messageSize(fields.versions, serializedSizeOf(keySpace, version));
                return true;
            });
        }
        if (remainingKeys > 0 && isCanceled.getAsBoolean()) {
            return false;
        }
        encodeTrailer(more[0], more[0] ? keySpace.count(range, at) : count[0]);
        if (remainingKeys == 0) {
            writeTrailer(part);
        } else {
            held.allowAbort();
        }
        first = part.toByteArray();
        return true;
    }

    private int serializedSizeOf(ViewReader keySpace, StoredVersion version) {
        return request.getKeysOnly() ? version.serializedSize(false) : keySpace.serializedSizeOf(version);
    }

    private void encodeTrailer(boolean more, long count) {
        if (fields.more != 0) {
            trailer.writeBool(fields.more, more);
        }
        trailer.writeInt64(fields.count, count);
        bytes += trailer.size();
    }

    private void writeTrailer(ProtoWriter part) {
        part.writeRaw(trailer);
        trailer.clear(0);
    }

    /** The revision of the state that is read. */
    public long revision() {
        return view.state().revision();
    }

    /** Returns the total size of all parts. */
    public long totalBytes() {
        return bytes;
    }

    /** Returns the next part of the response. The array is empty after the last part and after {@link #close}. */
    public byte[] nextPart() {
        if (!held.tryRetain()) {
            return new byte[0];
        }
        try {
            byte[] firstPart = first;
            if (firstPart != null) {
                first = null;
                return firstPart;
            }
            ProtoWriter part = new ProtoWriter((int) Math.min(bytes, partBytes));
            if (sorted != null) {
                readSorted(sorted, part);
            } else if (remainingKeys > 0) {
                readInOrder(part);
            }
            if (remainingKeys == 0 && (sorted == null || sortedRead == sorted.size())) {
                writeTrailer(part);
            }
            return part.toByteArray();
        } finally {
            view.release();
        }
    }

    private void readInOrder(ProtoWriter part) {
        boolean withValues = !request.getKeysOnly();
        new ViewReader(view).scan(remainingRange, at, withValues, version -> {
            if (part.size() >= partBytes) {
                remainingRange = KeyRange.between(version.key(), remainingRange.to());
                return false;
            }
            version.writeTo(part, fields.versions, withValues);
            return --remainingKeys > 0;
        });
    }

    private void readSorted(SortedKeys keys, ProtoWriter part) {
        ViewReader keySpace = new ViewReader(view);
        StoredVersion version = new StoredVersion();
        boolean withValue = !request.getKeysOnly();
        while (sortedRead < keys.size() && part.size() < partBytes) {
            keySpace.get(keys.key(sortedRead++), at, withValue, version);
            version.writeTo(part, fields.versions, withValue);
        }
    }

    /** Releases the view. */
    public void close() {
        held.close();
    }
}
