package io.fairlead.server.service.access;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AuthUserChangePasswordRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreLimits;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lets users change their own password. They must know the current one: an API token, a certificate or a sign-in that
 * was left open is not enough. <b>Threads:</b> any; nothing blocks.
 *
 * @param replica has the users
 * @param authenticator checks and hashes passwords
 */
public record Passwords(Replica replica, Authenticator authenticator) {
    /**
     * Changes the caller's password.
     *
     * @param current the current password; null in protocols that have no field for it, where the caller must have logged
     *     in with it
     */
    public CompletionStage<KvResult> changeOwn(Caller caller, @Nullable String current, String password) {
        return new AccessCommands(replica)
                .read(caller, Need.CREDENTIALS, accounts -> ownRecord(caller, accounts, password))
                .thenCompose(user -> verify(caller, user, current)
                        .thenCompose(any -> authenticator.hashPassword(caller, password))
                        .thenCompose(hash -> replica.write(caller, KvCommand.Kind.AUTH, request(user, password, hash))))
                .thenApply(RefusedException::throwIfError);
    }

    private User ownRecord(Caller caller, Accounts accounts, String password) {
        new AccessCommands(replica).requireSelfService("changing your own password");
        User user = accounts.user(replica.user(caller));
        if (user == null) {
            throw RefusedException.of(KvError.AUTH_NOT_ENABLED);
        }
        if (user.getPassword().isEmpty()) {
            throw RefusedException.of(KvError.INVALID_AUTH_MANAGEMENT, "this user has no password in the cluster");
        }
        if (password.isEmpty()
                || StoreLimits.PASSWORD_BYTES.isExceededBy(password.getBytes(StandardCharsets.UTF_8).length)) {
            throw RefusedException.of(
                    KvError.INVALID_AUTH_MANAGEMENT,
                    "the new password must have from 1 to " + StoreLimits.PASSWORD_BYTES.max() + " bytes");
        }
        return user;
    }

    private CompletionStage<?> verify(Caller caller, User user, @Nullable String current) {
        if (current == null) {
            if (caller.token().isEmpty() || ApiTokens.find(caller.token(), replica.accounts()) != null) {
                throw denied("log in with your current password to change it");
            }
            return CompletableFuture.completedFuture(true);
        }
        return authenticator
                .authenticate(caller, user.getName().toStringUtf8(), current)
                .handle((token, failure) -> {
                    // A login also accepts an API token as the password, and returns it.
                    if (failure == null ? current.equals(token) : Failures.unwrap(failure) instanceof AuthException) {
                        throw denied("the current password is wrong");
                    }
                    if (failure != null) {
                        throw new CompletionException(Failures.unwrap(failure));
                    }
                    return true;
                });
    }

    private static RefusedException denied(String reason) {
        return RefusedException.of(KvError.PERMISSION_DENIED, KvError.PERMISSION_DENIED.message() + ": " + reason);
    }

    private ChangeAuthRequest request(User user, String password, ByteString hash) {
        return ChangeAuthRequest.newBuilder()
                .setChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setNameBytes(user.getName())
                        .setHashedPassword(Base64.getEncoder().encodeToString(hash.toByteArray())))
                .setSaslSecret(authenticator.saslSecret(user.getName().toStringUtf8(), password, hash))
                .setReplacedPassword(user.getPassword())
                .build();
    }
}
