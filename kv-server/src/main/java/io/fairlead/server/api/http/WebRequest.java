package io.fairlead.server.api.http;

import io.fairlead.server.replica.Caller;
import java.util.Map;

/**
 * A fully read HTTP request.
 *
 * @param method for example {@code GET}
 * @param path the raw path, without the query and the {@link ScopePrefix}
 * @param parameters the route's path parameters, each decoded once
 * @param query the query parameters
 * @param headers the headers
 * @param body the body, owned by this request; empty if there is none
 * @param caller the client
 * @param warnings the warnings that the response will carry, also if the request fails
 */
public record WebRequest(
        String method,
        String path,
        Map<String, String> parameters,
        RequestFields query,
        RequestFields headers,
        HttpBody body,
        Caller caller,
        Warnings warnings) {
    /** Creates a request that has no warnings yet. */
    public WebRequest(
            String method,
            String path,
            Map<String, String> parameters,
            RequestFields query,
            RequestFields headers,
            HttpBody body,
            Caller caller) {
        this(method, path, parameters, query, headers, body, caller, new Warnings());
    }

    /** {@return a path parameter of the route} */
    public String parameter(String name) {
        String value = parameters.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the route has no path parameter {" + name + "}");
        }
        return value;
    }
}
