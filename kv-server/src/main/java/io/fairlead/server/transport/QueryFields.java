package io.fairlead.server.transport;

import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.UrlEncoding;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request. Names are compared without case. */
record QueryFields(List<Map.Entry<String, String>> all) implements RequestFields {
    /** Parses the query, which {@link RequestHeads} has checked. */
    static QueryFields of(HttpServerRequest request) {
        String query = request.query();
        return new QueryFields(query == null ? List.of() : UrlEncoding.parseQuery(query));
    }

    @Override
    public @Nullable String get(String name) {
        for (Map.Entry<String, String> field : all) {
            if (field.getKey().equalsIgnoreCase(name)) {
                return field.getValue();
            }
        }
        return null;
    }

    List<String> getAll(String name) {
        return all.stream()
                .filter(field -> field.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .toList();
    }
}
