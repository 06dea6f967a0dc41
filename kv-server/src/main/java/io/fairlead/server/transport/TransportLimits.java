package io.fairlead.server.transport;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of ports, connections and requests. */
public final class TransportLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Connections and requests");

    /** The size of a request message or body. */
    public static final Limit REQUEST = GROUP.variable(
            "request_bytes",
            "Size of a gRPC message or an HTTP request body, before and after decompression",
            "`--max-request-bytes` plus 512 KiB, so 2 MiB by default; 40% more for the JSON gateway. Requests that publish documents: 3 times the size of a document plus 512 KiB, so 8 MiB",
            "");

    static final Limit ANONYMOUS_BODY = GROUP.bytes(
            "anonymous_body_bytes", "Size of the body of a login or another request without credentials", 16 << 10);
    static final Limit REQUEST_LINE =
            GROUP.bytes("http_request_line_bytes", "Size of the URL of an HTTP/1 request", 2 << 20, "Status 414.");
    static final Limit HEADERS =
            GROUP.bytes("http_header_bytes", "Size of the headers of an HTTP/1 request", 2 << 20, "Status 431.");
    static final Limit HTTP2_HEADERS = GROUP.bytes(
            "http2_header_bytes",
            "Size of the headers of an HTTP/2 or gRPC request",
            2 << 20,
            "Status 431, or the connection is closed.");
    static final Limit QUERY_PARAMETERS = GROUP.number("query_parameters", "Number of query parameters", 1000, "");
    static final Limit HEAD_SECONDS = GROUP.number(
            "request_header_seconds",
            "Time to send the headers of a request, or the first request of an HTTP/1 connection",
            30,
            "s",
            "The connection is closed.");
    static final Limit BODY_SECONDS = GROUP.number(
            "request_body_seconds",
            "Time to send a request body or message",
            30,
            "s",
            "Status 408, or `RESOURCE_EXHAUSTED`. Every 32 KiB received add one second.");
    static final Limit LARGE_REQUESTS = GROUP.variable(
            "large_request_bytes",
            "Size of all requests above 64 KiB that are read at the same time",
            "3/16 of the memory budget, at most 64 MiB",
            "Requests wait, and shorter ones go first. They are rejected if the waiting ones hold 1/4 of the budget.");
    static final Limit CONNECTIONS = GROUP.variable(
            "connections",
            "Number of client connections",
            "The file descriptor limit minus 1,024 and the concurrent health probes (at least 3/8 of it), or one per 32 KiB of heap, whichever is less",
            "A new connection replaces an idle one. If there is none, it is closed.");
    static final Limit UNREAD = GROUP.variable(
            "unread_connection_bytes",
            "Size of the unread responses of one connection",
            "16 MiB or 1/32 of the heap, whichever is less",
            "Its requests wait. After 20 s without reading, it is closed.");
    static final Limit UNREAD_SECONDS = GROUP.number(
            "unread_response_seconds",
            "Time for which an HTTP client may read nothing of a response",
            60,
            "s",
            "The connection is closed.");
    static final Limit GRPC_WEB_RESPONSE =
            GROUP.bytes("grpc_web_response_bytes", "Size of a gRPC-Web response", 16 << 20);

    private TransportLimits() {}
}
