package io.fairlead.server.replica;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.watch.WatchRights;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Sends requests to the audit log once their outcome is known. <b>Threads:</b> any. */
final class AuditRecorder {
    /** The user and the call of the server's own writes. Only the call is reserved: a user can have any name. */
    private static final String SERVER_USER = "fairlead:server";

    private static final String SERVER_CALL = "internal";

    private final Audit audit;
    private final Authorizer authorizer;

    AuditRecorder(Audit audit, Authorizer authorizer) {
        this.audit = audit;
        this.authorizer = authorizer;
    }

    /** Records a write when it completes. */
    <T> CompletionStage<T> recordWrite(Caller caller, @Nullable MessageLite request, CompletionStage<T> pending) {
        return audit.isOn()
                ? pending.whenComplete((result, failure) -> record(caller, request, outcome(result, failure)))
                : pending;
    }

    /** Records a login when it completes. A successful one is attributed to the user who logged in. */
    CompletionStage<Authenticator.Login> recordLogin(
            Caller caller, String name, String password, CompletionStage<Authenticator.Login> pending) {
        if (!audit.isOn()) {
            return pending;
        }
        return pending.whenComplete((login, failure) -> {
            String user = failure == null ? login.user() : authorizer.userName(caller);
            List<String> objects = RequestSummary.of(AuthenticateRequest.newBuilder()
                    .setName(authorizer.loginName(name, password))
                    .build());
            audit.done(new Audit.Deed(user, caller.address(), caller.call(), objects, outcome(login, failure)));
        });
    }

    /** Records a read when it completes, if it was rejected or if reads are audited. */
    <T> CompletionStage<T> recordRead(Caller caller, @Nullable MessageLite request, CompletionStage<T> pending) {
        if (!audit.isOn() || caller == Caller.SERVER) {
            return pending;
        }
        return pending.whenComplete((result, failure) -> {
            if (audit.hearsReads() || isRefusal(cause(failure))) {
                record(caller, request, outcome(result, failure));
            }
        });
    }

    private static boolean isRefusal(@Nullable Throwable cause) {
        return cause instanceof AuthException
                || (cause instanceof ReplicaException failure && failure.reason() == ReplicaException.Reason.LIMITED);
    }

    /** Wraps watch permissions so that every rejection is recorded. */
    WatchRights auditedWatchRights(Caller caller, WatchRights rights) {
        if (!audit.isOn() || caller == Caller.SERVER) {
            return rights;
        }
        return new WatchRights() {
            @Override
            public String user() {
                return rights.user();
            }

            @Override
            public String address() {
                return rights.address();
            }

            @Override
            public boolean isEnforced() {
                return rights.isEnforced();
            }

            @Override
            public long revision() {
                return rights.revision();
            }

            @Override
            public Optional<KvError> refusal(KeyRange range) {
                Optional<KvError> refusal = rights.refusal(range);
                refusal.ifPresent(error -> record(caller, RequestSummary.of(range), error.message()));
                return refusal;
            }

            @Override
            public boolean mayReadAny(KeyRange range) {
                return rights.mayReadAny(range);
            }

            @Override
            public Place reserveSlot(KeyRange range) {
                Place place = rights.reserveSlot(range);
                if (!place.refusal().isEmpty()) {
                    record(caller, RequestSummary.of(range), place.refusal());
                }
                return place;
            }
        };
    }

    void close() {
        audit.close();
    }

    private void record(Caller caller, @Nullable MessageLite request, String outcome) {
        record(caller, RequestSummary.of(request), outcome);
    }

    /** Records a request. If it has named no key yet, its path stands for its object. */
    void record(Caller caller, List<String> objects, String outcome) {
        if (audit.isOn()) {
            List<String> named = objects.isEmpty() && !caller.path().isEmpty()
                    ? List.of("path " + RequestSummary.shorten(caller.path()))
                    : objects;
            audit.done(
                    caller == Caller.SERVER
                            ? new Audit.Deed(SERVER_USER, "", SERVER_CALL, named, outcome)
                            : new Audit.Deed(
                                    authorizer.userName(caller), caller.address(), caller.call(), named, outcome));
        }
    }

    private static String outcome(@Nullable Object result, @Nullable Throwable failure) {
        Throwable cause = cause(failure);
        if (cause != null) {
            return String.valueOf(cause.getMessage());
        }
        return result instanceof KvResult kvResult && kvResult.isError() ? kvResult.errorMessage() : "ok";
    }

    private static @Nullable Throwable cause(@Nullable Throwable failure) {
        return failure == null ? null : Failures.unwrap(failure);
    }
}
