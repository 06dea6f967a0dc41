package io.fairlead.server.adapter.etcd2;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.FuzzedMember;
import io.fairlead.server.api.http.WebInput;
import java.util.List;
import java.util.Map;

/** The fuzz target for etcd v2 requests. */
public final class Etcd2Input {
    private static final List<String> METHODS = List.of("GET", "PUT", "POST", "DELETE");

    private Etcd2Input() {}

    /** Returns the etcd v2 fuzz target. Each input has three lines: the HTTP method, the key and the form. */
    public static List<Decoder> decoders() {
        return List.of(FuzzedMember.newTextFuzzTarget(
                "etcd v2: requests",
                Etcd2Input::sendKeysRequest,
                "PUT\na/b\nvalue=1&ttl=5",
                "PUT\na/b\nvalue=2&prevValue=1&prevIndex=3&prevExist=true&noValueOnSuccess=true",
                "PUT\na/b\nrefresh=true&ttl=9",
                "PUT\nd/../e/_f\ndir=true&ttl=5",
                "POST\nqueue\nvalue=%E5%90%8D",
                "GET\na\nrecursive=true&sorted=true&quorum=true",
                "GET\na\nwait=true&waitIndex=2&recursive=true",
                "DELETE\na/b\nprevValue=2",
                "DELETE\ne\nrecursive=true&dir=true"));
    }

    private static void sendKeysRequest(FuzzedMember member, byte[] input) throws Exception {
        String[] lines = new String(input, UTF_8).split("\n", 3);
        if (lines.length == 3 && METHODS.contains(lines[0])) {
            member.sendHttp(
                    lines[0],
                    "/v2/keys/key",
                    Map.of("key", lines[1]),
                    new WebInput.Field("", ""),
                    lines[2].getBytes(UTF_8));
        }
    }
}
