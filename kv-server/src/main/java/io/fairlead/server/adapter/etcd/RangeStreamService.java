package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvParts;
import io.fairlead.kv.KvRequests;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeRequest.SortOrder;
import io.fairlead.kv.proto.RangeRequest.SortTarget;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RangeStreamResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * etcd's RangeStream method. Streams a range of any size in messages of bounded size, all at the revision of the first
 * read. Merged, the messages equal the response to the same Range request.
 */
record RangeStreamService(Replica replica, EtcdResponder responder) {
    private static final int PAGE_BYTES = 256 << 10;
    private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

    /** Registers this service's method. */
    void addTo(Rpcs rpcs) {
        rpcs.streaming(
                "etcdserverpb.KV/RangeStream",
                RangeRequest.getDefaultInstance(),
                RangeStreamResponse.getDefaultInstance(),
                RangeCall::new);
    }

    private static Optional<RpcError> validate(RangeRequest request) {
        Optional<KvError> validationError = KvRequests.validate(request);
        if (validationError.isPresent()) {
            return validationError.map(EtcdErrors::of);
        }
        // As in etcd, a sort target without an order is accepted. It means ascending order.
        if (request.getSortOrder() == SortOrder.DESCEND
                || (request.getSortOrder() == SortOrder.ASCEND && request.getSortTarget() != SortTarget.KEY)) {
            return Optional.of(new RpcError(Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders"));
        }
        boolean hasFilter = request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
        return hasFilter
                ? Optional.of(new RpcError(Code.UNIMPLEMENTED, "RangeStream does not support revision filters"))
                : Optional.empty();
    }

    /**
     * One RangeStream call.
     *
     * <p><b>Threads:</b> one step at a time, each starting the next. A page is read after the previous one has been
     * written to the connection.
     */
    private final class RangeCall implements Requests<RangeRequest> {
        private final Caller caller;
        private final Responses responses;
        private final RetainedRequests retained;
        private @Nullable RangeRequest remaining;
        private long headerRevision;
        private long sentKeys;
        private boolean isLast;
        /** The source of all pages if they are not in key order, so that a page cannot start at a key. */
        private volatile @Nullable KvParts sorted;

        private long sortedBytesRead;
        private volatile boolean isClosed;

        RangeCall(Caller caller, Responses responses) {
            this.caller = caller;
            this.responses = responses;
            this.retained = new RetainedRequests(replica.memory(), responses);
        }

        @Override
        public void next(RangeRequest request) {
            if (remaining != null || !retained.tryAdd(request.getSerializedSize())) {
                return;
            }
            remaining = request;
            Optional<RpcError> refusal = validate(request);
            if (refusal.isPresent()) {
                responses.fail(refusal.get());
            } else {
                read(request, Need.of(request), request.getSerializable() ? Freshness.LOCAL : Freshness.LINEARIZABLE);
            }
        }

        @Override
        public void closed() {
            isClosed = true;
            retained.close();
            KvParts parts = sorted;
            if (parts != null) {
                parts.close();
            }
        }

        private void read(RangeRequest request, Need need, Freshness freshness) {
            replica.read(caller, need, freshness, Length.LONG, store -> readPage(store, request))
                    .whenComplete((page, failure) -> {
                        if (failure != null) {
                            responses.fail(EtcdErrors.of(failure));
                        } else if (page.isError()) {
                            responses.fail(EtcdErrors.of(page.error()));
                        } else {
                            send(page);
                        }
                    });
        }

        private void send(KvResult page) {
            responses.send(page.body());
            RangeRequest next = remaining;
            if (isLast || next == null) {
                responses.end();
            } else {
                responses.whenDrained(() -> read(next, Need.NOTHING, Freshness.LOCAL));
            }
        }

        /** Reads the next message, and stores the request for the remaining keys in {@link #remaining}. */
        private KvResult readPage(KvStore store, RangeRequest request) {
            boolean isSinglePage =
                    request.getCountOnly() || request.getRangeEnd().isEmpty();
            if (!isSinglePage && request.getSortTarget() != SortTarget.KEY) {
                return readSortedPage(store, request);
            }
            KvResult read = isSinglePage ? store.range(request) : store.page(request, PAGE_BYTES);
            if (read.isError()) {
                return read;
            }
            headerRevision = headerRevision == 0 ? read.revision() : headerRevision;
            RangeResponse.Builder page = parse(read).toBuilder();
            sentKeys += page.getKvsCount();
            isLast = isSinglePage || !page.getMore() || page.getKvsCount() == request.getLimit();
            if (page.getMore()) {
                remaining = requestAfter(page.getKvs(page.getKvsCount() - 1).getKey(), request, page.getKvsCount());
            }
            if (!isLast) {
                return toMessage(page.clearMore());
            }
            if (!isSinglePage) {
                page.setCount(sentKeys + (page.getMore() ? countRemaining(store) : 0));
            }
            return toMessage(page.setHeader(responder.header(headerRevision)));
        }

        private KvResult readSortedPage(KvStore store, RangeRequest request) {
            KvParts parts = sorted;
            if (parts == null) {
                parts = store.range(request, PAGE_BYTES, caller::isCancelled);
                sorted = parts;
                if (isClosed) {
                    parts.close();
                }
            }
            if (parts.isError()) {
                return KvResult.failed(parts.error());
            }
            KvResult read = KvResult.of(parts.revision(), parts.next());
            sortedBytesRead += read.body().length;
            isLast = sortedBytesRead == parts.bytes();
            RangeResponse.Builder page = parse(read).toBuilder();
            return toMessage(isLast ? page.setHeader(responder.header(read.revision())) : page);
        }

        private RangeRequest requestAfter(ByteString key, RangeRequest request, int keys) {
            return request.toBuilder()
                    .setKey(key.concat(ZERO_BYTE))
                    .setRevision(request.getRevision() <= 0 ? headerRevision : request.getRevision())
                    .setLimit(request.getLimit() <= 0 ? 0 : request.getLimit() - keys)
                    .build();
        }

        private long countRemaining(KvStore store) {
            return parse(store.range(java.util.Objects.requireNonNull(remaining).toBuilder()
                            .setCountOnly(true)
                            .build()))
                    .getCount();
        }

        private static KvResult toMessage(RangeResponse.Builder page) {
            return KvResult.of(
                    0,
                    RangeStreamResponse.newBuilder()
                            .setRangeResponse(page)
                            .build()
                            .toByteArray());
        }

        private static RangeResponse parse(KvResult result) {
            try {
                return RangeResponse.parseFrom(result.body());
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("cannot parse a response from the store", e);
            }
        }
    }
}
