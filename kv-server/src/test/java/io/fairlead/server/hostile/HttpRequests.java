package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.MEGABYTE;
import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.join;
import static io.fairlead.server.hostile.Payloads.repeat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds oversized, malformed and unfinished requests for one HTTP route. An empty token means no credentials. */
record HttpRequests(String method, String template, String token) {
    private static final String JSON = "Content-Type: application/json\r\n";
    private static final String CHUNKED = JSON + "Transfer-Encoding: chunked\r\n";
    private static final byte[] LARGE = ascii("{\"name\":\"" + "a".repeat(MEGABYTE) + "\"}");
    private static final byte[] OVERSIZED = ascii("{\"name\":\"" + "a".repeat(3 * MEGABYTE));
    private static final byte[] OVERSIZED_CHUNK =
            join(ascii(Integer.toHexString(OVERSIZED.length) + "\r\n"), OVERSIZED, ascii("\r\n0\r\n\r\n"));
    private static final byte[] PART = ascii("{\"name\":\"" + "a".repeat(200_000));
    private static final byte[] DEEP_JSON = ascii("{\"a\":[".repeat(2000) + "]}".repeat(2000));
    private static final byte[] DEEP_YAML = ascii("- ".repeat(8000) + "a");
    private static final byte[] DEEP_XML = ascii("<a>".repeat(2200) + "</a>".repeat(2200));

    /** Returns requests that the member can serve or reject without more input, keyed by description. */
    Map<String, byte[]> buildCompleteRequests() {
        String gzip = JSON + "Content-Encoding: gzip\r\n";
        Map<String, byte[]> requests = new LinkedHashMap<>();
        requests.put("large body", encodeRequest(JSON, LARGE));
        // The gateway counts the messages of a stream as they arrive. Other bodies are refused by their announced
        // length.
        byte[] sent = template.matches("/v3/.*(watch|keepalive|snapshot|observe|stream)") ? OVERSIZED : new byte[0];
        requests.put("oversized body", join(encodeRequestHead("", JSON + contentLengthHeader(100 * MEGABYTE)), sent));
        requests.put("oversized chunk", join(encodeRequestHead("", CHUNKED), OVERSIZED_CHUNK));
        requests.put("oversized URL", encodeRequestHead("&a=" + "a".repeat(66_000), ""));
        requests.put("oversized header", encodeRequestHead("", "X-Filler: " + "a".repeat(66_000) + "\r\n"));
        requests.put("deep filter", encodeRequestHead("&filter=" + "(".repeat(8000), contentLengthHeader(0)));
        requests.put("deep JSON", encodeRequest(JSON, DEEP_JSON));
        requests.put("deep YAML", encodeRequest("Content-Type: application/yaml\r\n", DEEP_YAML));
        requests.put("deep XML", encodeRequest("Content-Type: application/xml\r\n", DEEP_XML));
        requests.put("gzip of 2 MB", encodeRequest(gzip, Payloads.GZIP_2_MB));
        requests.put("gzip of 100 MB", encodeRequest(gzip, Payloads.GZIP_100_MB));
        return requests;
    }

    List<byte[]> buildUnfinishedRequests() {
        return List.of(
                join(encodeRequestHead("", JSON + contentLengthHeader(2 * MEGABYTE)), PART),
                join(encodeRequestHead("", JSON + contentLengthHeader(10_000)), ascii("{\"a\":")),
                join(encodeRequestHead("", CHUNKED), ascii("100000\r\n"), PART),
                ascii(requestLineAndCommonHeaders("") + "X-Filler: " + "a".repeat(60_000)));
    }

    /** Returns four pipelined valid requests. */
    byte[] buildPipelinedRequests(String body) {
        return repeat(encodeRequest(JSON, ascii(body)), 4);
    }

    private byte[] encodeRequest(String headers, byte[] body) {
        return join(encodeRequestHead("", headers + contentLengthHeader(body.length)), body);
    }

    private static String contentLengthHeader(int bytes) {
        return "Content-Length: " + bytes + "\r\n";
    }

    private byte[] encodeRequestHead(String query, String headers) {
        return ascii(requestLineAndCommonHeaders(query) + headers + "\r\n");
    }

    /**
     * Returns the request line and common headers. Reads target the large test objects; writes target other names, to
     * leave those objects intact.
     */
    private String requestLineAndCommonHeaders(String query) {
        String name = method.equals("GET") ? "large" : "other";
        String path = template.replace("{version}", "1")
                .replace("{file}", name + "-default.yml")
                .replaceAll("\\{[^}]*}", name);
        return method + " " + path + "?from=1&to=2&recurse=true&serviceName=" + name + "&dataId=" + name
                + "&group=DEFAULT_GROUP" + query + " HTTP/1.1\r\nHost: 127.0.0.1\r\n"
                + (token.isEmpty() ? "" : "Authorization: " + token + "\r\n");
    }
}
