package io.fairlead.kv;

import io.fairlead.kv.mvcc.RangeStreamer;
import org.jspecify.annotations.Nullable;

/**
 * A streamed result, for responses that may not fit in memory. It is like {@link KvResult}, but returns the body in
 * parts, each of which consists of complete protobuf fields. All parts show the store as of the time of the request, so
 * the store retains old versions until this object is closed. If it {@linkplain KvStore#abortSlowReads needs their
 * space} before that, {@link #next} throws {@link IllegalStateException}.
 *
 * <p><b>Threads:</b> one at a time; calls may block on disk I/O. Any thread may call {@link #close}.
 */
public final class KvParts implements AutoCloseable {
    private final @Nullable RangeStreamer parts;
    private final @Nullable KvError error;

    private KvParts(@Nullable RangeStreamer parts, @Nullable KvError error) {
        this.parts = parts;
        this.error = error;
    }

    static KvParts of(RangeStreamer parts) {
        return new KvParts(parts, null);
    }

    static KvParts failed(KvError error) {
        return new KvParts(null, error);
    }

    /** Returns whether the request was rejected. */
    public boolean isError() {
        return error != null;
    }

    /** Returns the reason why the request was rejected. */
    public KvError error() {
        if (error == null) {
            throw new IllegalStateException("error() was called, but there is no error: the request succeeded");
        }
        return error;
    }

    private RangeStreamer requireStreamer() {
        if (parts == null) {
            throw new IllegalStateException("there is no response: the request was rejected; see error()");
        }
        return parts;
    }

    /** Returns the revision for the response header. */
    public long revision() {
        return requireStreamer().revision();
    }

    /** Returns the total size of the body in bytes. */
    public int bytes() {
        return (int) requireStreamer().totalBytes();
    }

    /** Returns the next part of the body. The array is empty after the last part and after {@link #close}. */
    public byte[] next() {
        return requireStreamer().nextPart();
    }

    @Override
    public void close() {
        if (parts != null) {
            parts.close();
        }
    }
}
