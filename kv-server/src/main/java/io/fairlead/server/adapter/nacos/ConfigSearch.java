package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.environment.TextSearch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Searches the readable documents of a namespace by name, details and content. A page with content is streamed. */
record ConfigSearch(Replica replica, ConfigCenter center) {
    private record Found<T>(ObjectNode head, List<T> page) {}

    CompletionStage<WebResponse> search(NacosHttpRequest request) {
        Caller owner = replica.ownerOf(request.caller());
        return find(request, DocumentSnapshot::id, DocumentId::heapBytes).thenCompose(found -> {
            reserve(
                    request,
                    found.page.stream().mapToLong(DocumentId::heapBytes).sum());
            return new Page(
                            center,
                            found.head.toString(),
                            found.page,
                            id -> replica.rights(owner)
                                    .mayRead(DocumentScope.of(id).range()))
                    .toBody()
                    .thenApply(body -> WebResponse.of(200, NacosHttpApi.JSON, body));
        });
    }

    /** The search of version 3, whose results have no content. */
    CompletionStage<ObjectNode> list(NacosHttpRequest request) {
        return find(request, DocumentSummary::of, DocumentSummary::heapBytes)
                .thenApply(found -> found.head.putPOJO("pageItems", toSummaries(request, found.page)));
    }

    static Object toSummaries(NacosHttpRequest request, List<DocumentSummary> documents) {
        reserve(
                request,
                documents.stream().mapToLong(DocumentSummary::heapBytes).sum());
        return JsonStream.lazy(documents, one -> ConfigJson.of(request).summary(one.id(), one.version()));
    }

    private static void reserve(NacosHttpRequest request, long keptBytes) {
        if (keptBytes > MemoryBudget.SMALL_BYTES) {
            request.caller().reserveForWait(keptBytes);
        }
    }

    private <T> CompletionStage<Found<T>> find(
            NacosHttpRequest request, Function<DocumentSnapshot, T> view, ToLongFunction<T> heapBytes) {
        Predicate<String> name = matcher(request, request.param("dataId"));
        Predicate<String> group = matcher(request, request.param("group", "groupName"));
        Predicate<DocumentVersion> filter = filter(request);
        long skipped = (request.pageNumber() - 1) * request.pageSize();
        long end = skipped + request.pageSize();
        AtomicInteger found = new AtomicInteger();
        // All matches are counted, but only those of the page are kept.
        return new DocumentScanner(replica)
                .collect(
                        request.caller(),
                        List.of(DocumentScope.of(request.namespace())),
                        id -> name.test(id.name()) && group.test(id.group()),
                        document -> Optional.of(document)
                                .filter(one -> filter.test(one.requireDocument().current())
                                        && found.incrementAndGet() > skipped
                                        && found.get() <= end)
                                .map(view),
                        heapBytes)
                .thenApply(page -> new Found<>(request.pageHead(found.get()), page));
    }

    /** With {@code search=accurate}, an asterisk is an ordinary character. An empty pattern matches every name. */
    static Predicate<String> matcher(NacosHttpRequest request, String pattern) {
        return request.param("search").equalsIgnoreCase("accurate")
                ? name -> pattern.isEmpty() || name.equals(pattern)
                : wildcard(pattern);
    }

    /** As in Nacos, one of the tags and one of the types is enough, and the pattern must match the whole content. */
    private static Predicate<DocumentVersion> filter(NacosHttpRequest request) {
        String application = request.param("appName");
        Set<String> tags = Set.copyOf(DocumentDetails.splitTags(request.param("config_tags", "configTags")));
        Set<String> types = Set.copyOf(DocumentDetails.splitTags(request.param("types", "type")));
        TextSearch.checkLength(request.param("config_detail", "configDetail"));
        Predicate<String> content = wildcard(request.param("config_detail", "configDetail"));
        return version ->
                (application.isEmpty() || application.equals(version.details().get(DocumentDetails.APPLICATION)))
                        && (tags.isEmpty() || version.details().tags().stream().anyMatch(tags::contains))
                        && (types.isEmpty() || types.contains(version.declaredType()))
                        && content.test(version.content());
    }

    /** An asterisk matches any sequence of characters; an empty pattern matches every name. */
    static Predicate<String> wildcard(String pattern) {
        String[] parts = pattern.split("\\*+", -1);
        if (parts.length == 1) {
            return name -> pattern.isEmpty() || name.equals(pattern);
        }
        return name -> {
            int at = 0;
            for (String part : parts) {
                int found = name.indexOf(part, at);
                if (found < 0) {
                    return false;
                }
                at = found + part.length();
            }
            return name.startsWith(parts[0]) && name.endsWith(parts[parts.length - 1]);
        };
    }

    /** Reads as the server, because a rate limit must not cut a response short, and checks each document itself. */
    private static final class Page implements BodySource {
        private final ConfigCenter center;

        private final List<DocumentId> ids;
        private final Predicate<DocumentId> isReadable;
        private StringBuilder text = new StringBuilder();
        private int position;
        private boolean hasItems;

        Page(ConfigCenter center, String head, List<DocumentId> ids, Predicate<DocumentId> isReadable) {
            this.center = center;
            text.append(head, 0, head.length() - 1).append(",\"pageItems\":[");
            this.ids = ids;
            this.isReadable = isReadable;
        }

        /** Returns a plain body if the page is small. */
        CompletionStage<HttpBody> toBody() {
            return fill().thenApply(any ->
                    position == ids.size() ? HttpBody.of(takeChunk().bytes()) : HttpBody.streamed(this));
        }

        @Override
        public CompletionStage<Chunk> next() {
            return fill().thenApply(any -> takeChunk());
        }

        private CompletionStage<Boolean> fill() {
            if (position == ids.size() || text.length() >= CHUNK_BYTES) {
                return completedFuture(true);
            }
            // One at a time, because two large documents with canary releases can exceed the limit of a read.
            return center.read(Caller.SERVER, ids.get(position)).thenCompose(document -> {
                append(document);
                return fill();
            });
        }

        private void append(DocumentSnapshot one) {
            position++;
            if (one.isPublished() && isReadable.test(one.id())) {
                text.append(hasItems ? "," : "")
                        .append(new ConfigJson(false)
                                .document(one.id(), one.requireDocument().current()));
                hasItems = true;
            }
        }

        private Chunk takeChunk() {
            boolean isLast = position == ids.size();
            byte[] bytes = text.append(isLast ? "]}" : "").toString().getBytes(UTF_8);
            text = new StringBuilder();
            return new Chunk(bytes, isLast);
        }
    }
}
