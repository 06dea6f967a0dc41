package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.concurrent.CompletionStage;

/**
 * Key-value operations for the lock and election services, with protobuf responses. A store error fails the stage with
 * a {@link RequestException}. <b>Threads:</b> any.
 */
record KvOperations(Replica replica, EtcdResponder responder) {
    CompletionStage<TxnResponse> txn(Caller caller, TxnRequest request) {
        return replica.write(caller, KvCommand.Kind.TXN, request)
                .thenApply(result -> responder.toMessage(result, TxnResponse.parser()));
    }

    CompletionStage<DeleteRangeResponse> delete(Caller caller, ByteString key) {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(key).build();
        return replica.write(caller, KvCommand.Kind.DELETE_RANGE, request)
                .thenApply(result -> responder.toMessage(result, DeleteRangeResponse.parser()));
    }

    CompletionStage<RangeResponse> range(Caller caller, RangeRequest request) {
        return replica.read(
                        caller, Need.of(request), Freshness.LINEARIZABLE, Length.LONG, store -> store.range(request))
                .thenApply(result -> responder.toMessage(result, RangeResponse.parser()));
    }
}
