package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Enables authentication on a cluster and creates a user for the benchmark. All calls block. */
public final class AuthSetup {
    private static final String USER = "bench";
    private static final int READ_AND_WRITE = 2;
    private static final int TOKEN = 2;

    private AuthSetup() {}

    /** Enables authentication, and returns the token of a non-root user who may read and write the benchmark's keys. */
    public static String enableAuth(InetSocketAddress member) throws IOException {
        for (String name : List.of("root", USER)) {
            callAuthService(member, "UserAdd", userRequest(name));
            callAuthService(member, "RoleAdd", new ProtoWriter().writeBytes(1, utf8Bytes(name)));
            callAuthService(member, "UserGrantRole", userRequest(name));
        }
        ProtoWriter permission = new ProtoWriter()
                .writeNumber(1, READ_AND_WRITE)
                .writeBytes(2, utf8Bytes("k"))
                .writeBytes(3, utf8Bytes("l"));
        callAuthService(
                member,
                "RoleGrantPermission",
                new ProtoWriter().writeBytes(1, utf8Bytes(USER)).writeMessage(2, permission));
        callAuthService(member, "AuthEnable", new ProtoWriter());
        ByteBuf response = callAuthService(member, "Authenticate", userRequest(USER));
        ProtoReader fields = new ProtoReader().wrap(response, response.readerIndex(), response.writerIndex());
        while (fields.nextField()) {
            if (fields.fieldNumber() == TOKEN) {
                return fields.fieldAsString();
            }
        }
        throw new IOException(member + " returned no token");
    }

    /** Builds a request with the name in both fields, because each user's password and role equal the user name. */
    private static ProtoWriter userRequest(String name) {
        return new ProtoWriter().writeBytes(1, utf8Bytes(name)).writeBytes(2, utf8Bytes(name));
    }

    private static byte[] utf8Bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static ByteBuf callAuthService(InetSocketAddress member, String method, ProtoWriter request)
            throws IOException {
        return UnaryCall.call(member, "/etcdserverpb.Auth/" + method, request.toByteArray(), Duration.ofSeconds(30));
    }
}
