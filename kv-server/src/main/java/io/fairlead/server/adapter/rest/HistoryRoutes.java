package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Event;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The paged list of the changes of instances and documents. It needs no quorum. */
final class HistoryRoutes {
    private final Replica replica;
    private final PointInTimeParser pointInTime;
    private final BudgetedCache<String, HistoryIndex> indexes;

    HistoryRoutes(Replica replica, Registry registry) {
        this.replica = replica;
        this.pointInTime = new PointInTimeParser(registry);
        this.indexes = new BudgetedCache<>(replica.memory());
    }

    void addTo(WebRoutes routes) {
        routes.add(
                "GET",
                "/cluster/v1/history",
                EnvironmentRoutes.accepting(
                        "namespace allNamespaces group service from revision q type kind offset limit",
                        request -> replica.read(
                                        request.caller(),
                                        Need.USER,
                                        Freshness.LOCAL,
                                        Length.SHORT,
                                        KvStore::currentRevision)
                                .thenCompose(revision -> new Search(request, revision).run())));
    }

    /** One request. */
    private final class Search {
        private final WebRequest request;
        private final ListQuery query;
        private final Rights rights;
        private final KeyRange instances;
        private final List<KeyRange> ranges;
        private final Optional<String> group;
        private final Predicate<String> wanted;
        private final long to;
        private final String key;
        private final HistoryIndex index;

        Search(WebRequest request, long revision) {
            this.request = request;
            query = ListQuery.of(request);
            rights = replica.rights(request.caller());
            instances = EventRoutes.rangeOf(request);
            ranges = request.query().find("service").isPresent()
                    ? List.of(instances)
                    : List.of(ChangeFeed.rangeOf(ListQuery.namespaceOf(request)), instances);
            group = request.query().find("group");
            Optional<String> type = query.choice("type", List.of("instance", "document"));
            Optional<String> kind = query.choice("kind", HistoryRow.KINDS);
            wanted = one -> kind.orElse(one).equals(one)
                    && type.map(HistoryRow.typeOf(one)::equals).orElse(true);
            to = Math.min(revision, request.query().number("revision", revision, 1, Long.MAX_VALUE));
            // Callers share an index only if they may read the same keys.
            ArrayNode identity = Json.MAPPER
                    .createArrayNode()
                    .add(request.query().find("from").orElse(""))
                    .add(group.orElse(""))
                    .add(String.join(" ", query.words()));
            ranges.forEach(range -> rights.readable(range)
                    .forEach(part -> identity.add(part.from()).add(part.to())));
            key = identity.toString();
            index = Objects.requireNonNullElseGet(indexes.get(key), HistoryIndex::new);
        }

        CompletionStage<WebResponse> run() {
            MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
            return CompletableFuture.completedFuture(request)
                    .thenCompose(any -> pointInTime.keptRevision(request, "from"))
                    .thenCompose(start -> advance(start, account))
                    .whenComplete((response, failure) -> account.close());
        }

        private CompletionStage<WebResponse> advance(PointInTimeParser.Start start, MemoryBudget.Account account) {
            return replica.read(
                            WritePlan.counted(request.caller()),
                            Need.NOTHING,
                            Freshness.LOCAL,
                            Length.LONG,
                            store -> step(store, start, account))
                    .thenCompose(
                            response -> response.isPresent() ? response.get().toFuture() : advance(start, account));
        }

        private Optional<WebResponse> step(KvStore store, PointInTimeParser.Start start, MemoryBudget.Account account) {
            if (request.caller().isCancelled()) {
                throw new WebException(408, "the client has stopped waiting for the search");
            }
            // The keys of documents sort before those of instances.
            KeyRange span = KeyRange.between(ranges.get(0).from(), instances.to());
            HistoryIndex.Reader reader = (from, maxChanges, found) -> RefusedException.throwIfError(store.changes(
                            span,
                            from,
                            true,
                            maxChanges,
                            event -> match(store, event).ifPresent(found)))
                    .revision();
            long reached = index.advance(reader, start.revision());
            account.reserve(index.heapBytes() - account.bytes());
            indexes.put(key, index, index.heapBytes() + 2L * key.length());
            if (reached < to) {
                return Optional.empty();
            }
            ObjectNode head = start.describe().put("revision", to);
            List<HistoryRow> page = index.page(head, reader, to, wanted, query);
            return Optional.of(RegistryJson.response(JsonStream.text(head)
                    .add("changes", () -> page, HistoryRow::toJson)
                    .render(replica.memory())));
        }

        private Optional<HistoryRow> match(KvStore store, Event event) {
            byte[] changed = event.getKv().getKey().toByteArray();
            if (ranges.stream().noneMatch(range -> range.contains(changed)) || !rights.mayRead(KeyRange.of(changed))) {
                return Optional.empty();
            }
            Optional<HistoryRow> row = instances.contains(changed)
                    ? RegistryEvent.forHistory(event, store::timeOf).map(HistoryRow::of)
                    : ChangeFeed.changeOf(event).map(HistoryRow::of);
            return row.filter(one -> group.map(one.group()::equals).orElse(true) && one.matches(query));
        }
    }
}
