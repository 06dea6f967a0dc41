package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.io.IOException;
import java.util.Locale;
import java.util.function.ToLongFunction;

/**
 * The response format that a client has requested.
 *
 * @param isJson true for JSON; false for XML, the default
 * @param isCompact whether to omit the fields that are not needed to reach an instance
 */
record ResponseFormat(boolean isJson, boolean isCompact) {
    static final ResponseFormat JSON = new ResponseFormat(true, false);

    private static final String XML = "application/xml";

    /** Writes the body of a response. It may be opened more than once. */
    interface BodyWriter {
        /** Writes the beginning, and returns the step that writes the rest. */
        BodySource.Step open(DocumentWriter out) throws IOException;
    }

    static ResponseFormat of(WebRequest request) {
        String accepted = request.headers().find("accept").orElse("");
        return new ResponseFormat(
                accepted.toLowerCase(Locale.ROOT).contains("json"),
                request.headers().find("x-eureka-accept").orElse("").equalsIgnoreCase("compact"));
    }

    ObjectNode instanceJson(InstanceDelta delta, ToLongFunction<RegisteredInstance> renewedMillis) {
        return isCompact
                ? InstanceInfoJson.compact(delta.registered(), delta.action())
                : InstanceInfoJson.full(
                        delta.registered(),
                        delta.action(),
                        delta.weights(),
                        renewedMillis.applyAsLong(delta.registered()));
    }

    BodySource source(BodyWriter body) {
        return BodySource.of(writer(body));
    }

    private BodySource.Writer writer(BodyWriter body) {
        return bytes -> {
            DocumentWriter out = isJson ? new JsonDocumentWriter(bytes) : new XmlDocumentWriter(bytes);
            BodySource.Step step = body.open(out);
            return () -> {
                boolean hasMore = step.writeNext();
                if (!hasMore) {
                    out.close();
                }
                return hasMore;
            };
        };
    }

    /** Builds a response, or streams it if it is large. */
    WebResponse response(BodyWriter body) {
        return response(writer(body).renderer().toBody());
    }

    WebResponse response(HttpBody content) {
        return WebResponse.of(200, isJson ? WebResponse.JSON : XML, content);
    }
}
