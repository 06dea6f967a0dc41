package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ByteSequences.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.Client;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Half of the clients write keys, and the others watch them. A watcher regularly moves to another member and resumes at
 * its last revision. It may miss events only if the server reports that they were compacted. Watchers use the JSON
 * gateway, because jetcd installs its listener after sending the request and can miss the first responses.
 */
final class WatchWorkload extends ModelWorkload {
    private static final int KEYS = 10;
    private static final int RESPONSES_PER_WATCH = 50;

    private final AtomicLong changes = new AtomicLong();

    WatchWorkload() {
        super(HistoryModel.WATCHES, "no watch event is lost, duplicated or reordered");
    }

    /** Returns at least one writer and one watcher. */
    @Override
    public int clientCount(int requested) {
        return Math.max(2, requested);
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        if (session.clientIndex() % 2 == 0) {
            writeKeys(session);
        } else {
            watchMembersInTurn(session);
        }
    }

    private void writeKeys(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            while (session.isRunning()) {
                String key = "w/" + session.random().nextInt(KEYS);
                long value = changes.incrementAndGet();
                session.callAndRecord(
                        Map.of("f", "put", "value", value),
                        () -> client.getKVClient().put(bytes(key), bytes(Long.toString(value))),
                        response -> Map.of("revision", response.getHeader().getRevision()));
            }
        }
    }

    private static void watchMembersInTurn(ClientSession session) throws Exception {
        long next = 1;
        for (int i = session.clientIndex(); session.isRunning(); i++) {
            List<Member> members = session.cluster().members();
            next = watchOneMember(session, members.get(i % members.size()), next);
        }
    }

    /** Watches at one member for a while, and returns the revision from which to resume. */
    private static long watchOneMember(ClientSession session, Member member, long from) throws Exception {
        EventBuffer buffer = new EventBuffer();
        HttpCalls.streamFromGateway(
                member,
                "watch",
                "{\"create_request\":{\"key\":\"" + SetWorkload.base64("w/") + "\",\"range_end\":\""
                        + SetWorkload.base64("w0") + "\",\"start_revision\":" + from + "}}",
                buffer);
        long next = from;
        try {
            for (int i = 0; i < RESPONSES_PER_WATCH && session.isRunning(); i++) {
                Optional<List<List<Long>>> events = session.callAndRecord(
                        Map.of("f", "watch", "from", next), buffer::nextEvents, seen -> Map.of("events", seen));
                if (events.isEmpty()) {
                    return Math.max(next, buffer.compactRevision());
                }
                next = events.get().get(events.get().size() - 1).get(0) + 1;
            }
        } finally {
            buffer.close();
        }
        return next;
    }

    /** Buffers the events of a watch stream until the client fetches them. */
    private static final class EventBuffer implements Flow.Subscriber<String> {
        private List<List<Long>> events = new ArrayList<>();
        /**
         * The client's pending fetch. It starts out completed, so that early events stay buffered until the first
         * fetch.
         */
        private CompletableFuture<List<List<Long>>> pendingFetch = CompletableFuture.completedFuture(List.of());

        private Flow.@Nullable Subscription lines;
        private @Nullable Throwable failure;
        private long compactRevision;
        private boolean isClosed;

        /**
         * Returns a future for the events received since the previous call. It completes when there is at least one.
         */
        synchronized CompletableFuture<List<List<Long>>> nextEvents() {
            pendingFetch = new CompletableFuture<>();
            deliverEvents();
            if (failure != null) {
                pendingFetch.completeExceptionally(failure);
            }
            return pendingFetch;
        }

        private void deliverEvents() {
            if (!events.isEmpty() && pendingFetch.complete(events)) {
                events = new ArrayList<>();
            }
        }

        /** Returns the compaction revision if the watch was canceled because of a compaction, or else 0. */
        synchronized long compactRevision() {
            return compactRevision;
        }

        synchronized void close() {
            isClosed = true;
            if (lines != null) {
                lines.cancel();
            }
        }

        @Override
        public synchronized void onSubscribe(Flow.Subscription subscription) {
            lines = subscription;
            if (isClosed) {
                subscription.cancel();
            } else {
                subscription.request(Long.MAX_VALUE);
            }
        }

        @Override
        public synchronized void onNext(String line) {
            JsonNode result = HttpCalls.parseJson(line).path("result");
            for (JsonNode event : result.path("events")) {
                String value = event.at("/kv/value").asText();
                events.add(List.of(
                        event.at("/kv/mod_revision").asLong(),
                        Long.parseLong(new String(Base64.getDecoder().decode(value), UTF_8))));
            }
            deliverEvents();
            if (result.path("canceled").asBoolean()) {
                compactRevision = result.path("compact_revision").asLong();
                onError(new IOException(line));
            }
        }

        @Override
        public synchronized void onError(Throwable thrown) {
            failure = thrown;
            pendingFetch.completeExceptionally(thrown);
        }

        @Override
        public void onComplete() {
            onError(new IOException("the watch has ended"));
        }
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("put", "watch");
    }
}
