package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.kv.wire.ProtoWriter;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.Rpcs;

/** etcd's Watch service. Maps a gRPC stream to watches on the store. */
final class WatchService {
    /** The heap of a queued request, apart from its keys. */
    private static final int QUEUED_REQUEST_BYTES = 192;

    private static final byte[] WHOLE_KEY_SPACE = {0};

    private static final byte[] EMPTY = {};

    private final HeaderCache headerCache = new HeaderCache();

    private final Replica replica;
    private final EtcdResponder responder;
    private final int maxPartBytes;

    /**
     * Creates the service for {@code replica}.
     *
     * @param maxPartBytes the size at which responses are split, for clients that allow fragments
     */
    WatchService(Replica replica, EtcdResponder responder, int maxPartBytes) {
        this.replica = replica;
        this.responder = responder;
        this.maxPartBytes = maxPartBytes;
    }

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.streaming(
                "etcdserverpb.Watch/Watch",
                WatchRequest.getDefaultInstance(),
                WatchResponse.getDefaultInstance(),
                this::open);
    }

    Requests<WatchRequest> open(Caller caller, Responses responses) {
        return new WatchCall(replica, caller, responses);
    }

    private WatchSpec specOf(WatchCreateRequest request) {
        byte[] key =
                request.getKey().isEmpty() ? WHOLE_KEY_SPACE : request.getKey().toByteArray();
        return new WatchSpec(
                KeyRange.of(key, request.getRangeEnd().toByteArray()),
                request.getStartRevision(),
                request.getPrevKv(),
                !request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
                !request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE),
                request.getFragment() ? maxPartBytes : 0,
                request.getProgressNotify());
    }

    /** The fields of a response between its header and its events. */
    private static byte[] encodeIdAndFragment(long watchId, boolean isFragment) {
        if (watchId == 0 && !isFragment) {
            return EMPTY;
        }
        ProtoWriter fields = new ProtoWriter(16);
        fields.writeInt64(WatchResponse.WATCH_ID_FIELD_NUMBER, watchId);
        fields.writeBool(WatchResponse.FRAGMENT_FIELD_NUMBER, isFragment);
        return fields.toByteArray();
    }

    /**
     * Caches the last serialized event header. Watchers of the same change are notified consecutively and share it.
     *
     * <p><b>Threads:</b> the watch thread.
     */
    private final class HeaderCache {
        private ResponseHeader header = ResponseHeader.getDefaultInstance();
        private byte[] bytes = EMPTY;

        byte[] serialized(long revision) {
            if (header.getRevision() != revision || header.getRaftTerm() != replica.term()) {
                header = responder.header(revision);
                bytes = KvResult.of(revision).toBytes(header);
            }
            return bytes;
        }
    }

    /** One Watch call. Requests arrive on the connection's thread, and notifications on the watch thread. */
    private final class WatchCall implements Requests<WatchRequest>, WatchListener {
        private final Caller caller;
        private final Responses responses;
        private final RetainedRequests queued;
        private final WatchStream stream;

        WatchCall(Replica replica, Caller caller, Responses responses) {
            this.caller = caller;
            this.responses = responses;
            this.queued = new RetainedRequests(replica.memory(), responses);
            this.stream = replica.watch(caller, this);
        }

        @Override
        public void next(WatchRequest request) {
            switch (request.getRequestUnionCase()) {
                case CREATE_REQUEST -> {
                    WatchSpec spec = specOf(request.getCreateRequest());
                    enqueue(
                            spec.keyBytes(),
                            () -> stream.create(request.getCreateRequest().getWatchId(), spec));
                }
                case CANCEL_REQUEST ->
                    enqueue(0, () -> stream.cancel(request.getCancelRequest().getWatchId()));
                case PROGRESS_REQUEST -> enqueue(0, stream::requestProgress);
                case REQUESTUNION_NOT_SET -> {
                    // etcd ignores it, too.
                }
            }
        }

        private void enqueue(int keyBytes, Runnable request) {
            if (queued.tryAdd((long) QUEUED_REQUEST_BYTES + keyBytes)) {
                request.run();
            }
        }

        @Override
        public void dequeued(int keyBytes) {
            queued.remove((long) QUEUED_REQUEST_BYTES + keyBytes);
        }

        @Override
        public void closed() {
            stream.close();
            queued.close();
        }

        @Override
        public boolean isReady() {
            if (caller.hasBackpressure()) {
                caller.whenCaughtUp(stream::resume);
                return false;
            }
            if (!EtcdLimits.UNREAD_EVENTS.isExceededBy(responses.waitingBytes())) {
                return true;
            }
            responses.whenDrained(stream::resume);
            return false;
        }

        @Override
        public void created(long watchId, long revision) {
            send(response(watchId, revision).setCreated(true));
        }

        @Override
        public void refused(Refusal refusal, long revision) {
            send(response(NO_WATCH, revision)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCancelReason(
                            switch (refusal) {
                                case DUPLICATE_ID -> "mvcc: duplicate watch ID provided on the WatchStream";
                                case EMPTY_RANGE -> "mvcc: watcher range is empty";
                                case NEGATIVE_REVISION -> "etcdserver: mvcc: required revision has been compacted";
                            }));
        }

        @Override
        public void denied(KvError error, long revision) {
            send(response(NO_WATCH, revision).setCreated(true).setCanceled(true).setCancelReason(cancelReason(error)));
        }

        @Override
        public void limitExceeded(String limit, long revision) {
            send(response(NO_WATCH, revision)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCancelReason("rpc error: code = ResourceExhausted desc = " + limit));
        }

        @Override
        public void permissionRevoked(long watchId, KvError error, long revision) {
            send(response(watchId, revision).setCanceled(true).setCancelReason(cancelReason(error)));
        }

        /** Formats a gRPC error as Go does, because clients compare the whole text. */
        private static String cancelReason(KvError error) {
            String code = switch (error) {
                case PERMISSION_DENIED -> "PermissionDenied";
                case INVALID_AUTH_TOKEN -> "Unauthenticated";
                default -> "InvalidArgument";
            };
            return "rpc error: code = " + code + " desc = " + error.message();
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            responses.send(
                    headerCache.serialized(events.revision()),
                    encodeIdAndFragment(watchId, events.isFragment()),
                    events.encoded());
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            send(response(watchId, 0).setCanceled(true).setCompactRevision(compactedRevision));
        }

        @Override
        public void cancelled(long watchId, long revision) {
            send(response(watchId, revision).setCanceled(true));
        }

        @Override
        public void progress(long watchId, long revision) {
            send(response(watchId, revision));
        }

        @Override
        public void aborted() {
            EtcdLimits.QUEUED_WATCH_REQUESTS.count();
            responses.fail(EtcdErrors.TOO_MANY_REQUESTS);
        }

        private WatchResponse.Builder response(long watchId, long revision) {
            return WatchResponse.newBuilder()
                    .setHeader(responder.header(revision))
                    .setWatchId(watchId);
        }

        private void send(WatchResponse.Builder response) {
            responses.send(response.build().toByteArray());
        }
    }
}
