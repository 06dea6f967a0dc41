package io.fairlead.server.adapter.etcd;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Unary;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Builds etcd response headers and sends results and errors to clients. <b>Threads:</b> any. */
record EtcdResponder(long clusterId, Replica replica) {
    /** Returns a header with the current term and the given store revision. */
    ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(replica.memberId())
                .setRevision(revision)
                .setRaftTerm(replica.term())
                .build();
    }

    /** Returns a header with the current term and the latest store revision. */
    ResponseHeader header() {
        return header(replica.revision());
    }

    /** Sends a store result, or the failure, when the stage completes. */
    void sendResult(CompletionStage<KvResult> result, Reply reply) {
        result.whenComplete((answer, failure) -> {
            if (failure == null) {
                sendResult(answer, reply);
            } else {
                reply.fail(EtcdErrors.of(failure));
            }
        });
    }

    /** Returns a method that responds with the message of {@code call}, or with its failure. */
    <Q> Unary<Q> message(BiFunction<Caller, Q, CompletionStage<? extends MessageLite>> call) {
        return (caller, request, reply) -> call.apply(caller, request).whenComplete((answer, failure) -> {
            if (failure == null) {
                reply.send(answer.toByteArray());
            } else {
                reply.fail(EtcdErrors.of(failure));
            }
        });
    }

    /** Sends a store result with a header, or its error. */
    void sendResult(KvResult result, Reply reply) {
        if (result.isError()) {
            reply.fail(EtcdErrors.of(result));
        } else {
            reply.send(result.toBytes(header(result.revision())));
        }
    }

    /** Returns a store result as a message with a header. Throws a {@link RequestException} if it is an error. */
    <M extends Message> M toMessage(KvResult result, Parser<M> parser) {
        if (result.isError()) {
            throw new RequestException(EtcdErrors.of(result));
        }
        return result.toMessage(header(result.revision()), parser);
    }
}
