package io.fairlead.server.transport;

import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.UrlEncoding;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request. Names are compared without case. */
record QueryFields(List<Map.Entry<String, String>> all) implements RequestFields {
    /** Parses a query whose values are not stored. Bytes that are not UTF-8 are replaced. */
    static QueryFields of(HttpServerRequest request) {
        return new QueryFields(UrlEncoding.parseQuery(queryOf(request), false));
    }

    /** Parses the query for a route. In a write, reading a value that is not UTF-8 fails. */
    static QueryFields forRoute(HttpServerRequest request) {
        boolean isWrite = request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD;
        return new QueryFields(UrlEncoding.parseQuery(queryOf(request), isWrite));
    }

    private static String queryOf(HttpServerRequest request) {
        String query = request.query();
        return query == null ? "" : QuerySemicolons.normalize(String.valueOf(request.path()), query);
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
}
