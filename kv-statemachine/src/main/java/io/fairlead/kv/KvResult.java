package io.fairlead.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.wire.ProtoWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request: either an error, or a serialized response without its header, together with the revision for
 * that header. The header is field 1 of every response, so the caller writes it before the body.
 *
 * <p><b>Memory:</b> the body is not copied and must not be modified.
 */
public final class KvResult {
    /**
     * The maximum size of the response to a command or a read-only transaction. A command with a larger response is
     * still executed on every member, and its result is {@link KvError#DONE_RESPONSE_TOO_LARGE}.
     */
    public static final int MAX_BODY_BYTES = 16 << 20;

    private static final byte[] EMPTY = {};

    private final long revision;
    private final byte[] body;
    private final @Nullable KvError error;
    private final List<ExceededLimit> exceededLimits;

    /**
     * A built-in limit that rejected a request, or one write of a request to the ZooKeeper tree.
     *
     * @param name the name of the limit
     * @param error the kind of rejection
     * @param message the error message for the client
     */
    public record ExceededLimit(String name, KvError error, String message) {}

    private KvResult(long revision, byte[] body, @Nullable KvError error) {
        this(revision, body, error, List.of());
    }

    private KvResult(long revision, byte[] body, @Nullable KvError error, List<ExceededLimit> exceededLimits) {
        this.exceededLimits = exceededLimits;
        this.revision = revision;
        this.body = body;
        this.error = error;
    }

    /** Returns a result whose response has only a header. */
    public static KvResult of(long revision) {
        return new KvResult(revision, EMPTY, null);
    }

    /** Returns a result with the given body. The result takes ownership of the array. */
    public static KvResult of(long revision, byte[] body) {
        return new KvResult(revision, body, null);
    }

    /** Returns the result of a request that was rejected and had no effect. */
    public static KvResult failed(KvError error) {
        return new KvResult(0, EMPTY, error);
    }

    /** Returns the result of a request that was rejected and had no effect. {@code details} is added to the message. */
    public static KvResult failed(KvError error, String details) {
        return new KvResult(0, details.getBytes(StandardCharsets.UTF_8), error);
    }

    /** Returns the result of a request that was executed at {@code revision}, but whose response is too large. */
    public static KvResult responseTooLarge(long revision) {
        return new KvResult(revision, EMPTY, KvError.DONE_RESPONSE_TOO_LARGE);
    }

    /** @deprecated Use {@link #responseTooLarge(long)}. */
    @Deprecated
    public static KvResult unanswered(long revision) {
        return responseTooLarge(revision);
    }

    /** Returns this result with the built-in limits that rejected the request or parts of it. */
    public KvResult withExceededLimits(List<ExceededLimit> limits) {
        return limits.isEmpty() ? this : new KvResult(revision, body, error, List.copyOf(limits));
    }

    /** Returns the built-in limits that rejected the request or parts of it. */
    public List<ExceededLimit> exceededLimits() {
        return exceededLimits;
    }

    /** Returns whether the request was rejected or its response is too large to return. */
    public boolean isError() {
        return error != null;
    }

    /** Returns the reason why the request was rejected or has no response. */
    public KvError error() {
        if (error == null) {
            throw new IllegalStateException("error() was called, but there is no error: the request succeeded");
        }
        return error;
    }

    /** Returns the error message for the client, including any details. */
    public String errorMessage() {
        return body.length == 0
                ? error().message()
                : error().message() + ": " + new String(body, StandardCharsets.UTF_8);
    }

    /** Returns the revision for the response header. */
    public long revision() {
        return revision;
    }

    /** Returns the serialized response without its header. */
    public byte[] body() {
        return body;
    }

    /** Returns the complete serialized response. It has the given header, with the revision of this result. */
    public byte[] toBytes(ResponseHeader header) {
        int headerBytes = ProtoWriter.int64Size(1, header.getClusterId())
                + ProtoWriter.int64Size(2, header.getMemberId())
                + ProtoWriter.int64Size(3, revision)
                + ProtoWriter.int64Size(4, header.getRaftTerm());
        ProtoWriter writer = new ProtoWriter(ProtoWriter.messageSize(1, headerBytes) + body.length);
        writer.writeMessageHeader(1, headerBytes);
        writer.writeInt64(1, header.getClusterId());
        writer.writeInt64(2, header.getMemberId());
        writer.writeInt64(3, revision);
        writer.writeInt64(4, header.getRaftTerm());
        writer.writeRaw(body, 0, body.length);
        return writer.finish();
    }

    /** Returns the response as a message. It has the given header, with the revision of this result. */
    public <M extends Message> M toMessage(ResponseHeader header, Parser<M> parser) {
        try {
            return parser.parseFrom(toBytes(header));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse a response from the store", e);
        }
    }

    @Override
    public String toString() {
        return error != null ? errorMessage() : "revision " + revision + ", " + body.length + " bytes";
    }
}
