package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.MEGABYTE;
import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.int32;
import static io.fairlead.server.hostile.Payloads.join;
import static io.fairlead.server.hostile.Payloads.repeat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** Builds oversized and unfinished WebSocket messages for the JSON gateway. An empty token means no credentials. */
record WebSocketRequests(String path, String token) {
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final byte[] START = encodeFrame(TEXT, "{\"key\":\"");
    private static final byte[] MORE = encodeFrame(CONTINUATION, "a".repeat(60_000));

    /** Frames that the member can reject without more input, keyed by description. */
    static final Map<String, byte[]> COMPLETE = Map.of(
            "oversized frame", join(new byte[] {(byte) (FINAL | TEXT), -1}, int32(0), int32(100 * MEGABYTE), int32(0)),
            "oversized message", join(START, repeat(MORE, 60)),
            "deep JSON", encodeTextMessage("{\"a\":[".repeat(2000) + "]}".repeat(2000)));

    /** Unfinished messages, and pings whose responses are not read. */
    static final List<byte[]> ABANDONED =
            List.of(START, join(START, repeat(MORE, 16)), repeat(encodeFrame(FINAL | PING, "a".repeat(125)), 2000));

    byte[] encodeUpgradeRequest() {
        return ascii("GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
                + (token.isEmpty() ? "" : "Authorization: " + token + "\r\n") + "\r\n");
    }

    /** Whether the bytes that the member has sent contain the start of a close frame. */
    static boolean hasCloseFrame(String received) {
        return received.indexOf(FINAL | CLOSE) >= 0;
    }

    static byte[] encodeTextMessage(String text) {
        return encodeFrame(FINAL | TEXT, text);
    }

    /** Encodes a WebSocket frame below 64 KiB, with a mask of zeros. */
    private static byte[] encodeFrame(int type, String payload) {
        byte[] length = payload.length() < 126
                ? new byte[] {(byte) (MASKED | payload.length())}
                : ByteBuffer.allocate(3)
                        .put((byte) (MASKED | 126))
                        .putShort((short) payload.length())
                        .array();
        return join(new byte[] {(byte) type}, length, int32(0), ascii(payload));
    }
}
