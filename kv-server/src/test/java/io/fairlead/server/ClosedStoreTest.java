package io.fairlead.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.LongMessage;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.RpcError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests that reach a member after its Raft group has stopped, but before its process exits. */
class ClosedStoreTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    @Test
    void requests_to_a_stopped_member_fail_as_unavailable(@TempDir Path directory) throws IOException {
        Server server = new InProcessMember(directory).server();
        server.firstLeader().join();
        server.kill();
        RpcError stopped = new RpcError(Code.UNAVAILABLE, "etcdserver: server stopped");

        PutRequest put = PutRequest.newBuilder().setKey(KEY).build();
        RangeRequest range =
                RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
        assertThat(callAndReturnError(server, "etcdserverpb.KV/Put", put.toByteArray()))
                .isEqualTo(stopped);
        assertThat(callAndReturnError(server, "etcdserverpb.KV/Range", range.toByteArray()))
                .isEqualTo(stopped);
        assertThat(WebErrors.of(catchThrowable(server.replica()::revision)).status())
                .isEqualTo(503);
    }

    private static RpcError callAndReturnError(Server server, String method, byte[] request) {
        CompletableFuture<RpcError> error = new CompletableFuture<>();
        var rpc = (Rpc.UnaryRpc<?>) requireNonNull(server.rpcs().find(method));
        rpc.call(Caller.SERVER, request, 0, request.length, new Reply() {
            @Override
            public void send(byte[] response) {
                error.complete(null);
            }

            @Override
            public void send(LongMessage response) {
                error.complete(null);
            }

            @Override
            public void fail(RpcError failure) {
                error.complete(failure);
            }
        });
        return error.join();
    }
}
