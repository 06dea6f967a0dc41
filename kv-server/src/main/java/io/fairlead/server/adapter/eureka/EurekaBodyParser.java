package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.service.registry.Instance;
import java.io.IOException;
import javax.xml.stream.XMLStreamException;

/** Parses JSON and XML request bodies. The format is detected from the content, because not all clients declare it. */
final class EurekaBodyParser {
    private EurekaBodyParser() {}

    /** The instance that a request registers. */
    static Instance parseInstance(WebRequest request) {
        JsonNode body = parse(request.body().plain());
        return InstanceInfoParser.parse(request.parameter("app"), body.path("instance"));
    }

    static JsonNode parse(byte[] body) {
        try {
            return firstNonWhitespace(body) == '<' ? XmlToJsonParser.parse(body) : RequestJson.parse(body);
        } catch (LimitExceededException e) {
            throw new WebException(413, e.getMessage());
        } catch (JsonProcessingException e) {
            throw new WebException(400, "the body is not valid JSON: " + e.getOriginalMessage());
        } catch (XMLStreamException | IOException e) {
            throw new WebException(400, "the body is not valid XML: " + e.getMessage());
        }
    }

    private static char firstNonWhitespace(byte[] body) {
        for (byte each : body) {
            if (!Character.isWhitespace(each)) {
                return (char) each;
            }
        }
        return 0;
    }
}
