package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.MEGABYTE;
import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.filler;
import static io.fairlead.server.hostile.Payloads.int32;
import static io.fairlead.server.hostile.Payloads.join;
import static io.fairlead.server.hostile.Payloads.repeat;
import static io.fairlead.server.hostile.Payloads.sized;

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

    private static final byte[] CONNECT = sized(new byte[12], int32(10_000), new byte[8], sized(new byte[16]));
    private static final byte[] LOGIN =
            sized(int32(-4), int32(OpCode.auth), int32(0), string("digest"), string("root:root"));
    private static final byte[] CLOSE = sized(int32(2), int32(OpCode.closeSession));

    /** The ACL and flags that end a create request. Other operations ignore them or read them as a version. */
    private static final byte[] OPEN_ACL = join(int32(1), int32(31), string("world"), string("anyone"), int32(0));

    /** Returns request sequences after which the member closes the connection, keyed by description. */
    Map<String, byte[]> complete() {
        byte[] nestedMulti = join(int32(OpCode.multi), new byte[1], int32(-1));
        Map<String, byte[]> requests = new LinkedHashMap<>();
        requests.put("oversized frame", join(start(), int32(100 * MEGABYTE), int32(1), int32(code)));
        requests.put("oversized field", once(int32(Integer.MAX_VALUE), int32(Integer.MAX_VALUE), filler(100)));
        requests.put("oversized list", once(string("/other"), int32(0), int32(Integer.MAX_VALUE), filler(100)));
        requests.put("large path", once(string("/" + "a".repeat(MEGABYTE)), int32(0), OPEN_ACL));
        requests.put("deep path", once(string("/a".repeat(8000)), int32(0), OPEN_ACL));
        requests.put("deep multi", once(repeat(nestedMulti, 10_000)));
        requests.put("gzip of 100 MB", once(string("/other"), sized(Payloads.GZIP_100_MB), OPEN_ACL));
        return requests;
    }

    List<byte[]> unfinished() {
        return List.of(
                join(start(), int32(MEGABYTE), int32(1), int32(code), filler(900_000)),
                join(start(), int32(1000), int32(1), int32(code)));
    }

    /** Returns pipelined requests for the large znode. Writes carry a wrong version, so that they do not change it. */
    byte[] unread() {
        byte[] rest = code == OpCode.setData ? join(int32(0), int32(7)) : int32(7);
        return join(start(), repeat(sized(int32(1), int32(code), string("/large"), rest), 30));
    }

    /** Pipelined reads without a watch, for a session that is already open. */
    byte[] reads(String path, int times) {
        return repeat(sized(int32(1), int32(code), string(path), new byte[1]), times);
    }

    static byte[] createLargeNode() {
        return new ZooKeeperRequests(OpCode.create, true).once(string("/large"), sized(filler(MEGABYTE)), OPEN_ACL);
    }

    private byte[] once(byte[]... fields) {
        return join(start(), sized(int32(1), int32(code), join(fields)), CLOSE);
    }

    byte[] start() {
        return isRoot ? join(CONNECT, LOGIN) : CONNECT;
    }

    private static byte[] string(String text) {
        return sized(ascii(text));
    }
}
