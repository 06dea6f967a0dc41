package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.Texts.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.Client;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Half of the clients write keys, and the others watch them. A watcher regularly moves to another member and resumes at
 * its last revision. It may miss events only if the server reports that they were compacted. Watchers use the JSON
 * gateway, because jetcd installs its listener after sending the request and can miss the first responses.
 */
final class Watches implements Workload {
    private static final int KEYS = 10;
    private static final int ANSWERS_OF_WATCH = 50;

    private final AtomicLong changes = new AtomicLong();

    @Override
    public void work(Session session) throws Exception {
        if (session.number() % 2 == 0) {
            change(session);
        } else {
            watch(session);
        }
    }

    private void change(Session session) throws Exception {
        try (Client client = session.connect()) {
            while (session.goesOn()) {
                String key = "w/" + session.random().nextInt(KEYS);
                long value = changes.incrementAndGet();
                session.call(
                        Map.of("f", "put", "value", value),
                        () -> client.getKVClient().put(bytes(key), bytes(Long.toString(value))),
                        answer -> Map.of("revision", answer.getHeader().getRevision()));
            }
        }
    }

    private static void watch(Session session) throws Exception {
        long next = 1;
        for (int i = session.number(); session.goesOn(); i++) {
            List<Member> members = session.cluster().members();
            next = watch(session, members.get(i % members.size()), next);
        }
    }

    /** Watches at one member for a while, and returns the revision from which to resume. */
    private static long watch(Session session, Member member, long from) throws Exception {
        Told told = new Told();
        Http.listen(
                member,
                "watch",
                "{\"create_request\":{\"key\":\"" + Sets.base64("w/") + "\",\"range_end\":\"" + Sets.base64("w0")
                        + "\",\"start_revision\":" + from + "}}",
                told);
        long next = from;
        try {
            for (int i = 0; i < ANSWERS_OF_WATCH && session.goesOn(); i++) {
                Optional<List<List<Long>>> events =
                        session.call(Map.of("f", "watch", "from", next), told::next, seen -> Map.of("events", seen));
                if (events.isEmpty()) {
                    return Math.max(next, told.compacted());
                }
                next = events.get().get(events.get().size() - 1).get(0) + 1;
            }
        } finally {
            told.close();
        }
        return next;
    }

    /** Buffers the events of a watch stream until the client fetches them. */
    private static final class Told implements Flow.Subscriber<String> {
        private List<List<Long>> events = new ArrayList<>();
        /**
         * The client's pending fetch. It starts out completed, so that early events stay buffered until the first
         * fetch.
         */
        private CompletableFuture<List<List<Long>>> asked = CompletableFuture.completedFuture(List.of());

        private Flow.@Nullable Subscription lines;
        private @Nullable Throwable failure;
        private long compacted;
        private boolean isClosed;

        /**
         * Returns a future for the events received since the previous call. It completes when there is at least one.
         */
        synchronized CompletableFuture<List<List<Long>>> next() {
            asked = new CompletableFuture<>();
            handOver();
            if (failure != null) {
                asked.completeExceptionally(failure);
            }
            return asked;
        }

        private void handOver() {
            if (!events.isEmpty() && asked.complete(events)) {
                events = new ArrayList<>();
            }
        }

        /** Returns the compaction revision if the watch was canceled because of a compaction, or else 0. */
        synchronized long compacted() {
            return compacted;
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
            JsonNode result = Http.json(line).path("result");
            for (JsonNode event : result.path("events")) {
                String value = event.at("/kv/value").asText();
                events.add(List.of(
                        event.at("/kv/mod_revision").asLong(),
                        Long.parseLong(new String(Base64.getDecoder().decode(value), UTF_8))));
            }
            handOver();
            if (result.path("canceled").asBoolean()) {
                compacted = result.path("compact_revision").asLong();
                onError(new IOException(line));
            }
        }

        @Override
        public synchronized void onError(Throwable thrown) {
            failure = thrown;
            asked.completeExceptionally(thrown);
        }

        @Override
        public void onComplete() {
            onError(new IOException("the watch has ended"));
        }
    }

    @Override
    public String checkName() {
        return "no watch event is lost, duplicated or reordered";
    }

    @Override
    public Verdict judge(Journal journal) throws IOException {
        return journal.judge(HistoryModel.WATCHES);
    }
}
