package io.fairlead.server.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.RequestProto;
import io.fairlead.server.replica.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An RPC method as the transport layer sees it: it takes and returns serialized messages. */
public sealed interface Rpc {
    /** {@return service and method, as in {@code etcdserverpb.KV/Range}} */
    String name();

    /** {@return an empty request} */
    Message request();

    /** {@return an empty response} */
    Message response();

    /** {@return the call counters} */
    CallCounts counts();

    /** {@return the tracer for its calls} */
    Tracer tracer();

    /**
     * A unary method.
     *
     * @param name service and method
     * @param request an empty request
     * @param response an empty response
     * @param method the implementation
     * @param counts the call counters
     * @param tracer the tracer for its calls
     * @param <Q> the request type
     */
    record UnaryRpc<Q extends Message>(
            String name, Q request, Message response, Unary<Q> method, CallCounts counts, Tracer tracer)
            implements Rpc {
        private static final Logger LOG = LoggerFactory.getLogger(Rpc.class);

        /** Calls the method with a serialized request. Parse errors and exceptions are reported to the reply. */
        public void call(Caller caller, byte[] bytes, int offset, int length, Reply uncounted) {
            Reply reply = counts.begin(uncounted, tracer.begin(name, caller));
            if (LOG.isDebugEnabled()) {
                LOG.debug("call started: method={} client={} bytes={}", name, caller.address(), length);
            }
            counts.received(length);
            Q message;
            try {
                message = RequestProto.parse(request, bytes, offset, length);
            } catch (InvalidProtocolBufferException e) {
                reply.fail(malformed(e));
                return;
            } catch (LimitExceededException e) {
                reply.fail(new RpcError(Code.RESOURCE_EXHAUSTED, e.getMessage()));
                return;
            }
            try {
                method.call(caller, message, reply);
            } catch (RuntimeException e) {
                reply.fail(errorOf(name, e));
            }
        }
    }

    /**
     * A method that streams in one or both directions.
     *
     * @param name service and method
     * @param request an empty request
     * @param response an empty response
     * @param method the implementation
     * @param counts the call counters
     * @param tracer the tracer for its calls
     * @param <Q> the request type
     */
    record StreamingRpc<Q extends Message>(
            String name, Q request, Message response, Streaming<Q> method, CallCounts counts, Tracer tracer)
            implements Rpc {
        private static final Logger LOG = LoggerFactory.getLogger(Rpc.class);

        /** Begins a call. */
        public Call open(Caller caller, Responses uncounted) {
            CallCounts.CountingResponses responses = counts.begin(uncounted, tracer.begin(name, caller));
            if (LOG.isDebugEnabled()) {
                LOG.debug("call started: method={} client={}", name, caller.address());
            }
            try {
                Requests<Q> requests = method.open(caller, responses);
                return new Call() {
                    @Override
                    public void next(byte[] bytes, int offset, int length) {
                        counts.received(length);
                        try {
                            requests.next(RequestProto.parse(request, bytes, offset, length));
                        } catch (InvalidProtocolBufferException e) {
                            responses.fail(malformed(e));
                        } catch (LimitExceededException e) {
                            responses.fail(new RpcError(Code.RESOURCE_EXHAUSTED, e.getMessage()));
                        } catch (RuntimeException e) {
                            failed(e, responses);
                        }
                    }

                    @Override
                    public void end() {
                        try {
                            requests.end();
                        } catch (RuntimeException e) {
                            failed(e, responses);
                        }
                    }

                    @Override
                    public void closed() {
                        responses.endOnce(Code.CANCELLED);
                        try {
                            requests.closed();
                        } catch (RuntimeException e) {
                            LOG.error("cleanup after a call failed unexpectedly: method={}", name, e);
                        }
                    }
                };
            } catch (RuntimeException e) {
                failed(e, responses);
                return Call.NONE;
            }
        }

        private void failed(RuntimeException failure, Responses responses) {
            responses.fail(errorOf(name, failure));
        }
    }

    /** The equivalent of {@link Requests} for serialized messages. */
    interface Call {
        /** A call that ignores all input. */
        Call NONE = (bytes, offset, length) -> {};

        /** The client sent a message. */
        void next(byte[] bytes, int offset, int length);

        /** The client will send no more. */
        default void end() {}

        /** The call has ended. */
        default void closed() {}
    }

    private static RpcError malformed(InvalidProtocolBufferException e) {
        return new RpcError(Code.INTERNAL, "grpc: failed to unmarshal the received message: " + e.getMessage());
    }

    /** The error for an exception that a method has thrown. Any method may find that the store was closed just now. */
    private static RpcError errorOf(String method, RuntimeException thrown) {
        if (thrown instanceof StoreClosedException) {
            return new RpcError(Code.UNAVAILABLE, "etcdserver: server stopped");
        }
        LoggerFactory.getLogger(Rpc.class)
                .error("internal error in a gRPC call; the client receives INTERNAL: method={}", method, thrown);
        return new RpcError(Code.INTERNAL, "internal error: " + thrown);
    }
}
