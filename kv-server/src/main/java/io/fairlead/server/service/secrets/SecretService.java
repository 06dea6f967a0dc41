package io.fairlead.server.service.secrets;

import io.fairlead.kv.auth.Need;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentFinder;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decides who may use the keys. Nothing here is written to the store or logged. <b>Threads:</b> any. */
public record SecretService(Replica replica, ConfigCenter center, KeyFile keyFile) {
    /** Returns the keys to any authenticated caller, on a thread that allows slow work. Needs no quorum. */
    public CompletionStage<KeyRing> keys(Caller caller) {
        return replica.read(caller, Need.USER, Freshness.LOCAL, Length.LONG, store -> keyFile.keys());
    }

    /**
     * Decrypts a value; empty if no key fits. Only the root role may decrypt any value. Others are refused unless the
     * value is in a document that they may read, and one of that document's keys fits. Even the difference between a
     * refusal and invalid padding would let them decrypt the values of others, byte by byte.
     */
    public CompletionStage<Optional<String>> decrypt(Caller caller, KeyRing keys, String value) {
        return replica.read(
                        caller,
                        Need.USER,
                        Freshness.LINEARIZABLE,
                        Length.LONG,
                        store -> replica.rights(caller).isRoot())
                .thenCompose(isRoot -> isRoot
                        ? CompletableFuture.completedFuture(keys.decryptWithAnyKey(value))
                        : new DocumentFinder(replica, center)
                                .findFirst(caller, KeyRing.digitsOf(value), id -> keys.decrypt(id, value))
                                .thenCompose(text ->
                                        text.isPresent() ? CompletableFuture.completedFuture(text) : refuse(caller)));
    }

    /** Fails in a way that the audit log records. */
    private CompletionStage<Optional<String>> refuse(Caller caller) {
        return replica.require(caller, Need.ROOT).thenApply(any -> Optional.empty());
    }
}
