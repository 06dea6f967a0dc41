package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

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
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.environment.TextSearch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Searches the readable documents of a namespace by name, details and content. A page includes content, so it is streamed. */
record ConfigSearch(Replica replica, ConfigCenter center) {
    CompletionStage<WebResponse> search(NacosHttpRequest request) {
        Predicate<String> name = wildcard(request.param("dataId"));
        Predicate<String> group = wildcard(request.param("group"));
        Predicate<DocumentVersion> filter = filter(request);
        long skipped = (request.pageNumber() - 1) * request.pageSize();
        long end = skipped + request.pageSize();
        Caller owner = replica.ownerOf(request.caller());
        AtomicInteger found = new AtomicInteger();
        // All matches are counted, but only those of the page are kept.
        return new DocumentScanner(replica)
                .collect(
                        request.caller(),
                        List.of(DocumentScope.of(request.namespace())),
                        id -> name.test(id.name()) && group.test(id.group()),
                        one -> Optional.of(one.id())
                                .filter(id -> filter.test(one.requireDocument().current())
                                        && found.incrementAndGet() > skipped
                                        && found.get() <= end),
                        DocumentId::heapBytes)
                .thenCompose(page -> {
                    long keptBytes =
                            page.stream().mapToLong(DocumentId::heapBytes).sum();
                    if (keptBytes > MemoryBudget.SMALL_BYTES) {
                        request.caller().reserveForWait(keptBytes);
                    }
                    String head =
                            NacosConfigRoutes.pageHead(request, found.get()).toString();
                    return new Page(
                                    center,
                                    head,
                                    page,
                                    id -> replica.rights(owner)
                                            .mayRead(DocumentScope.of(id).range()))
                            .toBody()
                            .thenApply(body -> WebResponse.of(200, NacosHttpApi.JSON, body));
                });
    }

    /** As in Nacos, one of the tags and one of the types is enough, and the pattern must match the whole content. */
    private static Predicate<DocumentVersion> filter(NacosHttpRequest request) {
        String application = request.param("appName");
        Set<String> tags = Set.copyOf(DocumentDetails.splitTags(request.param("config_tags")));
        Set<String> types = Set.copyOf(DocumentDetails.splitTags(request.param("types")));
        TextSearch.checkLength(request.param("config_detail"));
        Predicate<String> content = wildcard(request.param("config_detail"));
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
                        .append(NacosConfigRoutes.toDocumentJson(
                                one.id(), one.requireDocument().current()));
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
