package io.fairlead.server.service.access;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AuthUserDeleteRequest;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads and changes users and roles. A change fails with a {@link RefusedException} if the store rejects it. */
record AccessCommands(Replica replica) {
    <T> CompletionStage<T> read(Caller caller, Need need, Function<Accounts, T> read) {
        return replica.read(caller, need, Freshness.LINEARIZABLE, Length.LONG, store -> read.apply(store.accounts()));
    }

    CompletionStage<?> change(Caller caller, ChangeAccessRequest.Builder request) {
        return replica.write(caller, KvCommand.Kind.ACCESS, request.build()).thenApply(RefusedException::throwIfError);
    }

    void requireSelfService(String action) {
        require(Feature.SELF_SERVICE, action);
    }

    void require(Feature feature, String action) {
        if (!replica.supports(feature)) {
            throw RefusedException.of(
                    KvError.NOT_CAPABLE, action + " needs feature level " + feature.level() + "; upgrade all members");
        }
    }

    /** Deletes a user record if it is of the expected kind, so that an ordinary user of that name is left alone. */
    CompletionStage<?> deleteUser(Caller caller, String name, Predicate<User> isExpected) {
        return read(caller, Need.CREDENTIALS, accounts -> {
                    User user = accounts.user(name);
                    if (user == null || !isExpected.test(user)) {
                        throw RefusedException.of(KvError.USER_NOT_FOUND);
                    }
                    return ChangeAuthRequest.newBuilder()
                            .setDeleteUser(AuthUserDeleteRequest.newBuilder().setName(name))
                            .build();
                })
                .thenCompose(request -> replica.write(caller, KvCommand.Kind.AUTH, request))
                .thenApply(RefusedException::throwIfError);
    }
}
