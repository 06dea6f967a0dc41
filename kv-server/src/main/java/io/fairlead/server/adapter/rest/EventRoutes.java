package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.QuorumMonitor;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistryEventStream;
import io.fairlead.server.service.registry.RegistryLimits;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The routes for registry history and live events ({@code /registry/v1/events}, {@code /registry/v1/diff}) and for
 * self-preservation ({@code /registry/v1/brake}).
 */
record EventRoutes(Registry registry, PointInTimeParser pointInTime, MemoryBudget memory, QuorumMonitor quorum) {
    private static final Comparator<InstanceKey> KEY_ORDER = Comparator.comparing(InstanceKey::group)
            .thenComparing(InstanceKey::service)
            .thenComparing(InstanceKey::id);

    void addTo(WebRoutes routes) {
        routes.add("GET", RegistryRoutes.ROOT + "/events", this::events)
                .add("GET", RegistryRoutes.ROOT + "/diff", this::diff)
                .add(
                        "GET",
                        RegistryRoutes.ROOT + "/brake",
                        request -> registry.selfPreservationState(
                                        request.caller(), request.query().find("namespace"))
                                .thenApply(state -> WebResponse.json(200, state + "\n")))
                .add(
                        "DELETE",
                        RegistryRoutes.ROOT + "/brake",
                        request -> registry.endSelfPreservation(
                                        request.caller(), request.query().find("namespace"))
                                .thenApply(done -> WebResponse.empty(204)));
    }

    static KeyRange rangeOf(WebRequest request) {
        if (request.query().isEnabled("allNamespaces")) {
            return SummaryRoutes.namespacesOf(request);
        }
        String namespace = RegistryRoutes.namespaceOf(request);
        Optional<String> group = request.query().find("group");
        return request.query()
                .find("service")
                .map(service -> InstanceKey.ofService(namespace, group.orElse(InstanceKey.DEFAULT_GROUP), service))
                .or(() -> group.map(one -> InstanceKey.ofGroup(namespace, one)))
                .orElseGet(() -> InstanceKey.ofNamespace(namespace));
    }

    /** A request for one service needs the permission on it. The result of any other request is filtered. */
    private static boolean namesService(WebRequest request) {
        return request.query().find("service").isPresent();
    }

    /** Lists past events, or streams events if the client accepts {@code text/event-stream}. */
    private CompletionStage<WebResponse> events(WebRequest request) {
        KeyRange range = rangeOf(request);
        String accept = request.headers().get("accept");
        boolean isStream = accept != null && accept.contains(WebResponse.EVENTS);
        String last = request.headers().get("last-event-id");
        if (isStream && last != null && !last.isBlank()) {
            return stream(request, range, revisionAfter(last));
        }
        if (request.query().find("from").isEmpty()) {
            return isStream
                    ? stream(request, range, 0)
                    : CompletableFuture.failedFuture(new WebException(
                            400,
                            "missing parameter 'from': add a revision, a timestamp or a duration such as"
                                    + " from=10m, or send 'Accept: text/event-stream' to stream new events"));
        }
        return pointInTime
                .keptRevision(request, "from")
                .thenCompose(
                        from -> isStream ? stream(request, range, from.eventRevision()) : list(request, range, from));
    }

    private static long revisionAfter(String lastEventId) {
        try {
            return Long.parseLong(lastEventId.strip()) + 1;
        } catch (NumberFormatException e) {
            throw new WebException(400, "Last-Event-ID must be the numeric ID of an event, not '" + lastEventId + "'");
        }
    }

    private CompletionStage<WebResponse> list(WebRequest request, KeyRange range, PointInTimeParser.Start start) {
        int limit = (int) request.query().number("limit", 100, 1, RegistryLimits.HISTORY_EVENTS.max());
        LongFunction<CompletionStage<List<RegistryEvent>>> read = from -> namesService(request)
                ? registry.events(request.caller(), range, from, limit)
                : registry.listEvents(request.caller(), range, from, limit);
        CompletionStage<List<RegistryEvent>> all = read.apply(start.revision());
        CompletionStage<List<RegistryEvent>> found = all.exceptionallyCompose(failure ->
                start.eventRevision() > start.revision() && Failures.unwrap(failure) instanceof RefusedException
                        ? read.apply(start.eventRevision())
                        : all);
        return found.thenCompose(events -> {
            long bytes = events.stream()
                    .mapToLong(event -> event.instance().heapBytes())
                    .sum();
            return JsonStream.text(start.describe())
                    .add("events", () -> events, RegistryJson::of)
                    .toResponse(memory, bytes);
        });
    }

    private CompletionStage<WebResponse> stream(WebRequest request, KeyRange range, long from) {
        PendingEventStream sink = new PendingEventStream(quorum, request.caller());
        SseWriter writer = new SseWriter(sink);
        RegistryEventStream events = namesService(request)
                ? registry.watch(request.caller(), range, from, writer)
                : registry.watchReadable(request.caller(), range, from, writer);
        return sink.response(events::resume, events::close, writer::onError);
    }

    /** Writes server-sent events. A client that reconnects sends the last id it received, and misses no event. */
    private record SseWriter(PendingEventStream sink) implements RegistryEventStream.Listener {
        @Override
        public boolean isReady() {
            return sink.isReady();
        }

        @Override
        public void onStart() {
            sink.start();
        }

        @Override
        public void onEvents(List<RegistryEvent> events) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < events.size(); i++) {
                RegistryEvent event = events.get(i);
                text.append("event: ").append(event.kind().name().toLowerCase(Locale.ROOT));
                boolean isLastOfRevision =
                        i + 1 == events.size() || events.get(i + 1).revision() > event.revision();
                if (isLastOfRevision) {
                    text.append("\nid: ").append(event.revision());
                }
                text.append("\ndata: ").append(RegistryJson.of(event)).append("\n\n");
                if (text.length() >= BodySource.CHUNK_BYTES || i + 1 == events.size()) {
                    sink.send(text.toString());
                    text.setLength(0);
                }
            }
        }

        @Override
        public void onError(RuntimeException cause) {
            sink.fail(
                    cause,
                    "event: error\ndata: "
                            + new String(WebErrors.of(cause).content().plain(), StandardCharsets.UTF_8).strip()
                            + "\n\n");
        }
    }

    /** Returns the differences between two points in time. */
    private CompletionStage<WebResponse> diff(WebRequest request) {
        KeyRange range = rangeOf(request);
        MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES);
        boolean isToPresent = request.query().find("to").isEmpty();
        CompletionStage<RegistrySnapshot> before =
                pastSnapshot(request, range, "from").thenApply(loaded -> charged(loaded, account));
        CompletionStage<RegistrySnapshot> after =
                isToPresent ? pointInTime.list(request, range) : pastSnapshot(request, range, "to");
        if (!isToPresent || PointInTimeParser.isPast(request)) {
            after = after.thenApply(loaded -> charged(loaded, account));
        }
        return before.thenCombine(
                        after,
                        (one, other) -> WorkerPools.costly(
                                account.bytes(),
                                () -> RegistryJson.response(
                                        difference(range, one, other).render(memory))))
                .thenCompose(response -> response)
                .whenComplete((response, failure) -> account.close());
    }

    private CompletionStage<RegistrySnapshot> pastSnapshot(WebRequest request, KeyRange range, String parameter) {
        return pointInTime
                .revision(request, parameter)
                .thenCompose(revision -> namesService(request)
                        ? registry.snapshotAt(request.caller(), range, revision)
                        : registry.listAt(request.caller(), range, revision));
    }

    private static RegistrySnapshot charged(RegistrySnapshot snapshot, MemoryBudget.Account account) {
        account.reserve(RegistryJson.heapBytes(snapshot));
        return snapshot;
    }

    private static JsonStream difference(KeyRange range, RegistrySnapshot before, RegistrySnapshot after) {
        List<RegisteredInstance> written = differing(range, after, before);
        return JsonStream.text(RegistryJson.object())
                .add(
                        "registered",
                        () -> written,
                        now -> counterpart(now, before) == null ? InstanceResponse.of(now) : null)
                .add("changed", () -> written, now -> {
                    RegisteredInstance then = counterpart(now, before);
                    return then == null
                            ? null
                            : RegistryJson.object()
                                    .<ObjectNode>set("before", InstanceResponse.of(then))
                                    .set("after", InstanceResponse.of(now));
                })
                .add(
                        "left",
                        () -> differing(range, before, after),
                        then -> counterpart(then, after) == null ? InstanceResponse.of(then) : null);
    }

    /** The instances in a range that {@code other} lacks or has in another state, ordered by key. */
    private static List<RegisteredInstance> differing(
            KeyRange range, RegistrySnapshot snapshot, RegistrySnapshot other) {
        return snapshot.instances()
                .filter(one -> range.contains(one.instance().key().storeKeyBytes()))
                .filter(one -> {
                    RegisteredInstance same = counterpart(one, other);
                    return same == null || same.revision() != one.revision();
                })
                .sorted(Comparator.comparing(one -> one.instance().key(), KEY_ORDER))
                .toList();
    }

    private static @Nullable RegisteredInstance counterpart(RegisteredInstance instance, RegistrySnapshot snapshot) {
        return snapshot.find(instance.instance().key());
    }
}
