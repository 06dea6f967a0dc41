package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchProgressRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.rpc.Code;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads all changes to a key range that have not been compacted. */
public final class HistoryReader {
    private static final long POLL_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long OLDEST = 1;

    private HistoryReader() {}

    /**
     * Passes all retained changes up to the current revision to the consumer, oldest first, by watching from the oldest
     * revision.
     */
    public static void read(ClusterClient client, RequestRange range, Consumer<Event> events) {
        RangeRequest countRequest = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setCountOnly(true)
                .build();
        long newest = client.callIdempotent("etcdserverpb.KV/Range", countRequest, RangeResponse.parser())
                .getHeader()
                .getRevision();
        long from = OLDEST;
        while (from > 0 && from <= newest) {
            from = read(client, range, from, newest, events);
        }
    }

    /**
     * Reads changes starting at {@code from}. Returns 0 when done, or the compaction revision to retry from if
     * {@code from} was compacted.
     */
    private static long read(ClusterClient client, RequestRange range, long from, long newest, Consumer<Event> events) {
        try (ClientStream<WatchResponse> watch =
                client.openStream("etcdserverpb.Watch/Watch", WatchResponse.parser())) {
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(range.key())
                            .setRangeEnd(range.end())
                            .setStartRevision(from)
                            .setFragment(true))
                    .build());
            while (true) {
                WatchResponse response = pollResponse(watch);
                if (response == null) {
                    watch.send(WatchRequest.newBuilder()
                            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                            .build());
                } else if (response.getCompactRevision() > 0) {
                    return response.getCompactRevision();
                } else if (response.getCanceled()) {
                    throw new CommandException(CommandException.FAILED, response.getCancelReason());
                } else {
                    response.getEventsList().stream()
                            .filter(event -> event.getKv().getModRevision() <= newest)
                            .forEach(events);
                    boolean isProgress = response.getEventsCount() == 0 && !response.getCreated();
                    if (isProgress && response.getHeader().getRevision() >= newest) {
                        return 0;
                    }
                }
            }
        }
    }

    /**
     * Returns the next watch response, or null after a short timeout. The caller then requests a progress notification
     * to learn whether it has all events.
     */
    private static @Nullable WatchResponse pollResponse(ClientStream<WatchResponse> watch) {
        try {
            return watch.awaitNextResponse(POLL_TIMEOUT_NANOS);
        } catch (CallException e) {
            if (e.status() == Code.DEADLINE_EXCEEDED) {
                return null;
            }
            throw e;
        }
    }
}
