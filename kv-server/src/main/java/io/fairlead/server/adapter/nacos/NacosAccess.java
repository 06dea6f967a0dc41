package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Checks credentials and permissions before a request is parsed or expanded. */
record NacosAccess(Replica replica) {
    /** Larger requests are parsed off the event loop. */
    private static final int MAX_INLINE_BYTES = 64 << 10;

    /** Fails unless the caller has a permission. Success is neither rate-limited nor audited: the request itself is. */
    CompletionStage<Boolean> require(Caller caller, Need need) {
        return replica.allows(caller, need)
                ? completedFuture(true)
                : replica.read(caller, need, Freshness.LOCAL, Length.SHORT, store -> true);
    }

    /** Fails unless the caller may write a key of the store. */
    CompletionStage<Boolean> requireWrite(Caller caller, String key) {
        return require(
                caller,
                Need.of(TxnRequest.newBuilder()
                        .addSuccess(StoreOps.put(key, ByteString.EMPTY, 0))
                        .build()));
    }

    /** Runs a parser on a thread that suits the size of its input. */
    static <T> CompletionStage<T> parse(int inputBytes, Supplier<T> parser) {
        return inputBytes > MAX_INLINE_BYTES
                ? WorkerPools.costly(inputBytes, parser)
                : completedFuture(parser).thenApply(Supplier::get);
    }
}
