package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.MEGABYTE;
import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.fillerBytes;
import static io.fairlead.server.hostile.Payloads.int32;
import static io.fairlead.server.hostile.Payloads.join;
import static io.fairlead.server.hostile.Payloads.lengthPrefixed;
import static io.fairlead.server.hostile.Payloads.repeat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooDefs.OpCode;

/**
 * Builds oversized, malformed and unfinished requests for one ZooKeeper operation. Each request opens its own session.
 */
record ZooKeeperRequests(int code, boolean isRoot) {
    /** The total size of the replies to the connect and authentication requests. */
    static final int START_REPLY_BYTES = 60;

    private static final byte[] CONNECT =
            lengthPrefixed(new byte[12], int32(10_000), new byte[8], lengthPrefixed(new byte[16]));
    private static final byte[] LOGIN =
            lengthPrefixed(int32(-4), int32(OpCode.auth), int32(0), encodeString("digest"), encodeString("root:root"));
    private static final byte[] CLOSE = lengthPrefixed(int32(2), int32(OpCode.closeSession));

    /** The ACL and flags that end a create request. Other operations ignore them or read them as a version. */
    private static final byte[] OPEN_ACL =
            join(int32(1), int32(31), encodeString("world"), encodeString("anyone"), int32(0));

    /** Returns request sequences after which the member closes the connection, keyed by description. */
    Map<String, byte[]> buildCompleteRequests() {
        byte[] nestedMulti = join(int32(OpCode.multi), new byte[1], int32(-1));
        Map<String, byte[]> requests = new LinkedHashMap<>();
        requests.put("oversized frame", join(encodeHandshake(), int32(100 * MEGABYTE), int32(1), int32(code)));
        requests.put(
                "oversized field",
                encodeSingleRequestSession(int32(Integer.MAX_VALUE), int32(Integer.MAX_VALUE), fillerBytes(100)));
        requests.put(
                "oversized list",
                encodeSingleRequestSession(
                        encodeString("/other"), int32(0), int32(Integer.MAX_VALUE), fillerBytes(100)));
        requests.put(
                "large path", encodeSingleRequestSession(encodeString("/" + "a".repeat(MEGABYTE)), int32(0), OPEN_ACL));
        requests.put("deep path", encodeSingleRequestSession(encodeString("/a".repeat(8000)), int32(0), OPEN_ACL));
        requests.put("deep multi", encodeSingleRequestSession(repeat(nestedMulti, 10_000)));
        requests.put(
                "gzip of 100 MB",
                encodeSingleRequestSession(encodeString("/other"), lengthPrefixed(Payloads.GZIP_100_MB), OPEN_ACL));
        return requests;
    }

    List<byte[]> buildUnfinishedRequests() {
        return List.of(
                join(encodeHandshake(), int32(MEGABYTE), int32(1), int32(code), fillerBytes(900_000)),
                join(encodeHandshake(), int32(1000), int32(1), int32(code)));
    }

    /** Returns pipelined requests for the large znode. Writes carry a wrong version, so that they do not change it. */
    byte[] buildPipelinedRequests() {
        byte[] rest = code == OpCode.setData ? join(int32(0), int32(7)) : int32(7);
        return join(encodeHandshake(), repeat(lengthPrefixed(int32(1), int32(code), encodeString("/large"), rest), 30));
    }

    /** Returns pipelined read requests without a watch, for a session that is already open. */
    byte[] buildPipelinedReads(String path, int times) {
        return repeat(lengthPrefixed(int32(1), int32(code), encodeString(path), new byte[1]), times);
    }

    static byte[] encodeSessionThatCreatesLargeNode() {
        return new ZooKeeperRequests(OpCode.create, true)
                .encodeSingleRequestSession(encodeString("/large"), lengthPrefixed(fillerBytes(MEGABYTE)), OPEN_ACL);
    }

    private byte[] encodeSingleRequestSession(byte[]... fields) {
        return join(encodeHandshake(), lengthPrefixed(int32(1), int32(code), join(fields)), CLOSE);
    }

    byte[] encodeHandshake() {
        return isRoot ? join(CONNECT, LOGIN) : CONNECT;
    }

    private static byte[] encodeString(String text) {
        return lengthPrefixed(ascii(text));
    }
}
