package io.fairlead.server.transport;

import io.fairlead.server.auth.DiagnosticLogin;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;

/** Parses gRPC request headers, and builds response headers and trailers. */
final class GrpcHeaders {
    /** The status of a successful call. */
    static final RpcError OK = new RpcError(Code.OK, "");

    /** Clients accept only a few kilobytes of headers. */
    private static final int MAX_TEXT_BYTES = 4096;

    private static final AsciiString STATUS_200 = AsciiString.cached("200");
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString GRPC_STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString GRPC_MESSAGE = AsciiString.cached("grpc-message");

    /** The trailers of a successful call. */
    static final Http2Headers OK_TRAILERS = ReadOnlyHttp2Headers.trailers(false, GRPC_STATUS, AsciiString.cached("0"));

    /** The headers that precede the first response message. */
    static final Http2Headers RESPONSE_HEADERS =
            ReadOnlyHttp2Headers.serverHeaders(false, STATUS_200, CONTENT_TYPE, GRPC);

    static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    static final AsciiString IDENTITY = AsciiString.cached("identity");
    static final AsciiString CLIENT_VERSION = AsciiString.cached("client-api-version");
    static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");

    private static final AsciiString TRACE_PARENT = AsciiString.cached("traceparent");
    private static final AsciiString TOKEN = AsciiString.cached("token");
    private static final AsciiString AUTHORIZATION = AsciiString.cached("authorization");

    private static final AsciiString POST = AsciiString.cached("POST");
    private static final AsciiString LOGIN = AsciiString.cached(DiagnosticLogin.HEADER);
    private static final AsciiString HAS_LEADER = AsciiString.cached("hasleader");
    private static final AsciiString TRUE = AsciiString.cached("true");

    private GrpcHeaders() {}

    /** Returns whether the headers start a gRPC call, in any encoding. gRPC-Web requests do not match. */
    static boolean isGrpcRequest(Http2Headers headers) {
        CharSequence method = headers.method();
        CharSequence type = headers.get(CONTENT_TYPE);
        return method != null
                && type != null
                && headers.path() != null
                && POST.contentEquals(method)
                && (GRPC.contentEquals(type) || isGrpcSubtype(type));
    }

    private static boolean isGrpcSubtype(CharSequence type) {
        return type.length() > GRPC.length()
                && (type.charAt(GRPC.length()) == '+' || type.charAt(GRPC.length()) == ';')
                && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length());
    }

    /** Returns whether the client requires a member that knows a leader. */
    static boolean requiresLeader(Http2Headers headers) {
        CharSequence value = headers.get(HAS_LEADER);
        return value != null && TRUE.contentEquals(value);
    }

    /** Returns the W3C {@code traceparent} header, or an empty string. */
    static String traceParent(Http2Headers headers) {
        CharSequence parent = headers.get(TRACE_PARENT);
        return parent == null ? "" : parent.toString();
    }

    /** Returns the client's authentication token, or an empty string. */
    static String token(Http2Headers headers) {
        CharSequence token = headers.get(TOKEN);
        token = token == null ? headers.get(AUTHORIZATION) : token;
        return Caller.tokenIn(token == null ? headers.get(LOGIN) : token);
    }

    /**
     * Returns the error for a compressed request. As in etcd, these are rejected: their decompressed size is unbounded.
     */
    static RpcError unsupportedEncoding(CharSequence encoding) {
        return new RpcError(
                Code.UNIMPLEMENTED, "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\"");
    }

    /** Returns the trailers that follow the last message. */
    static Http2Headers trailers(RpcError status) {
        return status.code() == Code.OK
                ? OK_TRAILERS
                : ReadOnlyHttp2Headers.trailers(
                        false, GRPC_STATUS, encodeCode(status), GRPC_MESSAGE, encodeMessage(status));
    }

    /** Returns the Trailers-Only response, for a call that sent no message. */
    static Http2Headers trailersOnly(RpcError status) {
        return ReadOnlyHttp2Headers.serverHeaders(
                false,
                STATUS_200,
                CONTENT_TYPE,
                GRPC,
                GRPC_STATUS,
                encodeCode(status),
                GRPC_MESSAGE,
                encodeMessage(status));
    }

    private static AsciiString encodeCode(RpcError status) {
        return AsciiString.of(Integer.toString(status.code().number()));
    }

    /** Percent-encodes the UTF-8 message as gRPC requires: all bytes except printable ASCII, and the percent sign. */
    private static AsciiString encodeMessage(RpcError status) {
        StringBuilder encoded = new StringBuilder(status.message().length());
        for (byte b : status.message().getBytes(StandardCharsets.UTF_8)) {
            if (encoded.length() >= MAX_TEXT_BYTES) {
                break;
            }
            if (b >= ' ' && b <= '~' && b != '%') {
                encoded.append((char) b);
            } else {
                encoded.append('%')
                        .append(Character.toUpperCase(Character.forDigit((b >> 4) & 0xF, 16)))
                        .append(Character.toUpperCase(Character.forDigit(b & 0xF, 16)));
            }
        }
        return AsciiString.of(encoded);
    }
}
