package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Searches the documents of a namespace by name and group. A page includes content, so it is streamed. */
record ConfigSearch(ConfigCenter center) {
    /** Few enough that the largest documents fit into one read. */
    private static final int DOCUMENTS_PER_READ = 4;

    CompletionStage<WebResponse> search(NacosHttpRequest request) {
        Predicate<String> name = wildcard(request.param("dataId"));
        Predicate<String> group = wildcard(request.param("group"));
        return center.list(request.caller(), new DocumentScope(request.namespace(), Optional.empty(), Optional.empty()))
                .thenCompose(listing -> NacosCatalog.scan(
                        listing.documents().size(),
                        () -> listing.documents().stream()
                                .map(DocumentSnapshot::id)
                                .filter(id -> name.test(id.name()) && group.test(id.group()))
                                .toList()))
                .thenApply(found -> {
                    List<DocumentId> page = request.page(found);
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
                            NacosConfigRoutes.pageHead(request, found.size()).toString();
                    return WebResponse.of(200, NacosHttpApi.JSON, HttpBody.streamed(new Page(center, head, page)));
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

    /** Reads as the server: the listing has authorized the caller, and a rate limit must not cut a response short. */
    private static final class Page implements BodySource {
        private final ConfigCenter center;
        private final String head;
        private final List<DocumentId> ids;
        private int position;
        private boolean hasItems;

        Page(ConfigCenter center, String head, List<DocumentId> ids) {
            this.center = center;
            this.head = head;
            this.ids = ids;
        }

        @Override
        public CompletionStage<Chunk> next() {
            return center.read(
                            Caller.SERVER, ids.subList(position, Math.min(ids.size(), position + DOCUMENTS_PER_READ)))
                    .thenApply(this::render);
        }

        private Chunk render(List<DocumentSnapshot> documents) {
            StringBuilder text = new StringBuilder();
            if (position == 0) {
                text.append(head, 0, head.length() - 1).append(",\"pageItems\":[");
            }
            for (int i = 0; i < documents.size() && text.length() < CHUNK_BYTES; i++, position++) {
                DocumentSnapshot one = documents.get(i);
                if (one.isPublished()) {
                    text.append(hasItems ? "," : "")
                            .append(NacosConfigRoutes.toJson(
                                    one.id(), one.requireDocument().current()));
                    hasItems = true;
                }
            }
            boolean isLast = position == ids.size();
            return new Chunk(text.append(isLast ? "]}" : "").toString().getBytes(UTF_8), isLast);
        }
    }
}
