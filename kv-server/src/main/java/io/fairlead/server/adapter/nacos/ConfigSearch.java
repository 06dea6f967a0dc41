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
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Searches the readable documents of a namespace by name and group. A page includes content, so it is streamed. */
record ConfigSearch(Replica replica, ConfigCenter center) {
    /** Few enough that the largest documents fit into one read. */
    private static final int DOCUMENTS_PER_READ = 4;

    CompletionStage<WebResponse> search(NacosHttpRequest request) {
        Predicate<String> name = wildcard(request.param("dataId"));
        Predicate<String> group = wildcard(request.param("group"));
        long skipped = (request.pageNumber() - 1) * request.pageSize();
        long end = skipped + request.pageSize();
        Caller owner = replica.ownerOf(request.caller());
        AtomicInteger found = new AtomicInteger();
        // All matches are counted, but only those of the page are kept.
        return center.list(
                        request.caller(),
                        new DocumentScope(request.namespace(), Optional.empty(), Optional.empty()),
                        id -> name.test(id.name())
                                && group.test(id.group())
                                && found.incrementAndGet() > skipped
                                && found.get() <= end)
                .thenCompose(documents -> {
                    List<DocumentId> page =
                            documents.stream().map(DocumentSnapshot::id).toList();
                    long keptBytes = page.stream()
                            .mapToLong(id -> 192
                                    + 2L
                                            * (id.namespace().length()
                                                    + id.group().length()
                                                    + id.name().length()))
                            .sum();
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

    /** An asterisk matches any sequence of characters; an empty pattern matches every name. */
    private static Predicate<String> wildcard(String pattern) {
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
            return center.read(
                            Caller.SERVER, ids.subList(position, Math.min(ids.size(), position + DOCUMENTS_PER_READ)))
                    .thenCompose(documents -> {
                        documents.stream()
                                .takeWhile(any -> text.length() < CHUNK_BYTES)
                                .forEach(this::append);
                        return fill();
                    });
        }

        private void append(DocumentSnapshot one) {
            position++;
            if (one.isPublished() && isReadable.test(one.id())) {
                text.append(hasItems ? "," : "")
                        .append(NacosConfigRoutes.toJson(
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
