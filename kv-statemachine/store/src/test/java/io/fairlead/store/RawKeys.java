package io.fairlead.store;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.PutRequest;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Reads and writes through a member directly, so that a test does not depend on the maps. */
final class RawKeys {
    private static final Calls CALLS = new Calls(Runnable::run);

    private RawKeys() {}

    static CompletableFuture<KvResult> putAsync(FairleadStore store, String key, byte[] value) {
        return store.member()
                .write(
                        KvCommand.Kind.PUT,
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(value))
                                .build())
                .toCompletableFuture();
    }

    static long put(FairleadStore store, String key) {
        return CALLS.await(putAsync(store, key, new byte[100]), true).revision();
    }

    static long count(FairleadStore store) {
        return CALLS.await(store.member().read(true, false, KvStore::keyCount), false);
    }

    static StoreException failureOf(ThrowingCallable call) {
        return Objects.requireNonNull(catchThrowableOfType(StoreException.class, call), "the call has succeeded");
    }

    static StoreException failureOfFuture(CompletableFuture<?> future) {
        return failureOf(() -> CALLS.await(future, false));
    }

    static void awaitProblem(FairleadStore store, String text) {
        StoreCluster.await(() -> store.status().problem().orElse("").contains(text));
    }
}
