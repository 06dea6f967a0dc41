package io.fairlead.server.adapter.etcd;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.remote.StreamRequest;
import io.fairlead.kv.remote.StreamResponse;
import io.fairlead.kv.wire.ProtoWriter;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The session stream of one store client, which carries its probes, writes, renewals, watches and lock waits. A watch
 * or lock wait keeps its memory until the client cancels it, also after an error.
 *
 * <p><b>Threads:</b> the connection's thread; responses are sent from any.
 */
final class StoreSession implements Requests<StreamRequest> {
    /** The heap of a call, apart from its request. */
    private static final int CALL_BYTES = 512;

    private final StoreService service;
    private final Caller caller;
    private final Responses responses;
    private final NumberedWrites writes;
    private final RetainedRequests pending;
    private final MemoryBudget.Account subscriptions;
    private final Map<Long, Call> open = new HashMap<>();

    StoreSession(StoreService service, Caller caller, Responses responses) {
        this.service = service;
        this.caller = caller;
        this.responses = responses;
        writes = new NumberedWrites(service, caller);
        pending = new RetainedRequests(service.replica().memory(), responses);
        subscriptions = service.replica().memory().open(MemoryBudget.Use.SUBSCRIPTIONS);
    }

    @Override
    public void next(StreamRequest request) {
        Call known = open.get(request.getCall());
        Call call = known == null ? new Call(request) : known;
        try {
            switch (request.getRequestCase()) {
                case PROBE -> call.respond(() -> service.probe(caller, request.getProbe()));
                case WRITE -> call.respond(() -> writes.write(request.getWrite()));
                case RENEWAL -> call.respond(() -> service.renew(caller, request.getRenewal()));
                case WATCH -> call.watch(request.getWatch());
                case LOCK -> {
                    call.register();
                    call.onCancel = service.locks().watch(caller, request.getLock(), call);
                }
                case CONTROL -> call.control(request.getControl());
                case REQUEST_NOT_SET -> throw StoreService.invalid("the request has no call that this server knows");
            }
        } catch (RequestException | LimitExceededException e) {
            call.fail(EtcdErrors.of(e));
        }
    }

    @Override
    public void closed() {
        open.values().forEach(call -> call.onCancel.run());
        open.clear();
        pending.close();
        subscriptions.close();
    }

    private final class Call implements Responses {
        private final long id;
        private final long bytes;
        private Runnable onCancel = () -> {};
        private @Nullable Requests<WatchRequest> watch;
        private @Nullable Runnable onResume;
        private volatile boolean isPaused;

        Call(StreamRequest first) {
            id = first.getCall();
            bytes = CALL_BYTES + 2L * first.getSerializedSize();
        }

        void respond(Supplier<CompletionStage<? extends MessageLite>> method) {
            if (pending.tryAdd(bytes)) {
                var unused = CompletableFuture.completedFuture(true)
                        .thenCompose(any -> method.get())
                        .whenComplete((response, failure) -> {
                            pending.remove(bytes);
                            if (failure == null) {
                                send(response.toByteArray());
                            } else {
                                fail(StoreService.errorOf(failure));
                            }
                        });
            }
        }

        void register() {
            if (open.containsKey(id)) {
                throw StoreService.invalid("the call ID is in use");
            }
            if (!service.replica().rights(caller).mayReadAny(KeyRange.all())) {
                throw new RequestException(EtcdErrors.of(KvError.PERMISSION_DENIED));
            }
            subscriptions.reserve(bytes);
            open.put(id, this);
        }

        void watch(WatchRequest request) {
            Requests<WatchRequest> requests = watch;
            if (requests == null) {
                register();
                requests = service.watches().open(caller, this);
                watch = requests;
                onCancel = requests::closed;
            }
            requests.next(request);
        }

        void control(StreamRequest.Control control) {
            switch (control) {
                case CANCEL -> {
                    if (open.remove(id, this)) {
                        subscriptions.release(bytes);
                        onCancel.run();
                    }
                }
                case PAUSE -> isPaused = true;
                case RESUME -> {
                    isPaused = false;
                    if (onResume != null) {
                        onResume.run();
                        onResume = null;
                    }
                }
                case UNRECOGNIZED -> throw StoreService.invalid("the request has an unknown control value");
            }
        }

        /** The parts are not copied, because all watchers of a change share the last one. */
        @Override
        public void send(byte[]... parts) {
            int length = 0;
            for (byte[] part : parts) {
                length += part.length;
            }
            ProtoWriter first = new ProtoWriter(24 + parts[0].length);
            first.writeInt64(StreamResponse.CALL_FIELD_NUMBER, id);
            first.writeMessageHeader(StreamResponse.MESSAGE_FIELD_NUMBER, length);
            first.writeRaw(parts[0], 0, parts[0].length);
            byte[][] all = parts.clone();
            all[0] = first.toByteArray();
            responses.send(all);
        }

        @Override
        public void end() {
            fail(new RpcError(Code.ABORTED, "the call has ended"));
        }

        @Override
        public void fail(RpcError error) {
            responses.send(StreamResponse.newBuilder()
                    .setCall(id)
                    .setError(StoreService.toProto(error))
                    .build()
                    .toByteArray());
        }

        @Override
        public int waitingBytes() {
            return isPaused ? Integer.MAX_VALUE : responses.waitingBytes();
        }

        @Override
        public void whenDrained(Runnable action) {
            responses.whenDrained(() -> {
                if (isPaused) {
                    onResume = action;
                } else {
                    action.run();
                }
            });
        }
    }
}
