package io.fairlead.server.rpc;

import io.fairlead.server.common.DurationCounts;
import io.fairlead.server.common.Internal;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counters for one RPC method: calls started, calls ended by status code, their durations, and messages and bytes.
 *
 * <p><b>Threads:</b> any.
 */
public final class CallCounts {
    private static final Logger LOG = LoggerFactory.getLogger(CallCounts.class);

    /** The bounds of gRPC's Prometheus middleware for Go, which etcd uses. */
    private static final double[] BOUNDS_SECONDS = {0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};

    private final String method;
    private final DurationCounts successes = new DurationCounts(BOUNDS_SECONDS);
    private final DurationCounts failures = new DurationCounts(BOUNDS_SECONDS);
    private final LongAdder receivedMessages = new LongAdder();
    private final LongAdder sentMessages = new LongAdder();
    private final LongAdder started = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder[] ended = new LongAdder[Code.values().length];

    CallCounts(String method) {
        this.method = method;
        for (int i = 0; i < ended.length; i++) {
            ended[i] = new LongAdder();
        }
    }

    /** {@return the number of calls started} */
    public long started() {
        return started.sum();
    }

    /** {@return the number of calls that ended with this code} */
    public long ended(Code code) {
        return ended[code.number()].sum();
    }

    /** {@return bytes of requests} */
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    /** {@return bytes of responses} */
    public long sentBytes() {
        return sentBytes.sum();
    }

    /** {@return the number of requests} */
    @Internal
    public long receivedMessages() {
        return receivedMessages.sum();
    }

    /** {@return the number of responses} */
    @Internal
    public long sentMessages() {
        return sentMessages.sum();
    }

    /** {@return the durations of the calls that succeeded, or of those that failed} */
    @Internal
    public DurationCounts durations(boolean isSuccess) {
        return isSuccess ? successes : failures;
    }

    private void sent(long bytes) {
        sentMessages.increment();
        sentBytes.add(bytes);
    }

    void received(int bytes) {
        receivedMessages.increment();
        receivedBytes.add(bytes);
    }

    private void end(Code code, Tracer.Span span, long startNanos) {
        durations(code == Code.OK).record(System.nanoTime() - startNanos);
        ended[code.number()].increment();
        span.end(code.name(), code != Code.OK);
    }

    private void failed(RpcError error, Tracer.Span span, long startNanos) {
        end(error.code(), span, startNanos);
        LOG.debug("call failed: method={} code={} because={}", method, error.code(), error.message());
    }

    /** Counts the start of a unary call, and wraps {@code reply} to count its result. */
    Reply begin(Reply reply, Tracer.Span span) {
        started.increment();
        long startNanos = System.nanoTime();
        return new Reply() {
            @Override
            public void send(byte[] response) {
                sent(response.length);
                end(Code.OK, span, startNanos);
                reply.send(response);
            }

            @Override
            public void send(LongMessage response) {
                sent(response.length());
                end(Code.OK, span, startNanos);
                reply.send(response);
            }

            @Override
            public void fail(RpcError error) {
                failed(error, span, startNanos);
                reply.fail(error);
            }
        };
    }

    /** Counts the start of a streaming call, and wraps {@code responses} to count its messages and result. */
    CountingResponses begin(Responses responses, Tracer.Span span) {
        started.increment();
        return new CountingResponses(responses, span);
    }

    /** Counts the responses of one streaming call. Either side may end the call; only the first end is counted. */
    final class CountingResponses implements Responses {
        private final Responses responses;
        private final Tracer.Span span;
        private final long startNanos = System.nanoTime();
        private final AtomicBoolean hasEnded = new AtomicBoolean();

        private CountingResponses(Responses responses, Tracer.Span span) {
            this.responses = responses;
            this.span = span;
        }

        void endOnce(Code code) {
            if (!hasEnded.getAndSet(true)) {
                CallCounts.this.end(code, span, startNanos);
            }
        }

        @Override
        public void send(byte[]... parts) {
            int bytes = 0;
            for (byte[] part : parts) {
                bytes += part.length;
            }
            sent(bytes);
            responses.send(parts);
        }

        @Override
        public void end() {
            endOnce(Code.OK);
            responses.end();
        }

        @Override
        public void fail(RpcError error) {
            if (!hasEnded.getAndSet(true)) {
                failed(error, span, startNanos);
            }
            responses.fail(error);
        }

        @Override
        public int waitingBytes() {
            return responses.waitingBytes();
        }

        @Override
        public void whenDrained(Runnable action) {
            responses.whenDrained(action);
        }
    }
}
