package io.fairlead.kv.apply;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.Session.EndReason;
import io.fairlead.kv.proto.SessionRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.table.AuthTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Starts and ends sign-in sessions. The auth revision stays the same, because a new one would invalidate all JWTs. A
 * limit never refuses a sign-in: an older session ends instead.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class SessionExecutor {
    /** Ended sessions come first. */
    private static final Comparator<User> BY_EXPIRY = Comparator.comparingLong(
                    (User session) -> session.getApiToken().getExpiresMillis())
            .thenComparingLong(session -> session.getApiToken().getCreatedMillis());

    private final StoreWriter store;
    private final AuthTable table;
    private final Accounts accounts;

    public SessionExecutor(StoreWriter store) {
        this.store = store;
        table = store.auth();
        accounts = table.accounts();
    }

    public KvResult execute(SessionRequest request) {
        return switch (request.getChangeCase()) {
            case OPEN -> open(request.getOpen().getRecord(), request.getOpen().getPasswordHash());
            case END -> end(request.getUser(), request.getHash(), request.getEnd());
            case CHANGE_NOT_SET -> KvResult.failed(KvError.MALFORMED_COMMAND);
        };
    }

    private KvResult open(User record, ByteString passwordHash) {
        ApiToken token = record.getApiToken();
        if (!token.hasSession() || accounts.apiToken(token.getHash()) != null) {
            return KvResult.failed(KvError.MALFORMED_COMMAND);
        }
        // The credentials may have changed since the member verified them.
        User user = accounts.user(token.getUser());
        ByteString parent = token.getSession().getParentHash();
        if (!accounts.isEnabled()
                || user == null
                || (parent.isEmpty() ? !user.getPassword().equals(passwordHash) : accounts.apiToken(parent) == null)) {
            return KvResult.failed(KvError.AUTH_FAILED);
        }
        evictFor(token);
        table.putSession(record);
        return success();
    }

    private void evictFor(ApiToken added) {
        Map<String, List<User>> byUser = new TreeMap<>();
        for (User session : accounts.sessions()) {
            if (session.getApiToken().getSession().getKeepUntilMillis() < added.getCreatedMillis()) {
                table.removeSession(session);
            } else {
                byUser.computeIfAbsent(session.getApiToken().getUser(), any -> new ArrayList<>())
                        .add(session);
            }
        }
        List<User> own = byUser.getOrDefault(added.getUser(), List.of());
        List<User> active = own.stream()
                .filter(session -> session.getApiToken().getExpiresMillis() > added.getCreatedMillis())
                .toList();
        if (active.size() >= Accounts.MAX_SESSIONS_PER_USER) {
            table.endSessions(Collections.min(active, BY_EXPIRY).getApiToken()::equals, EndReason.TOO_MANY_SESSIONS);
        }
        if (own.size() >= 2 * Accounts.MAX_SESSIONS_PER_USER) {
            table.removeSession(Collections.min(own, BY_EXPIRY));
        } else if (accounts.sessions().size() >= Accounts.MAX_SESSIONS) {
            List<User> most = Collections.max(byUser.values(), Comparator.comparingInt(List::size));
            table.removeSession(Collections.min(most, BY_EXPIRY));
        }
    }

    private KvResult end(String user, ByteString hash, EndReason reason) {
        if (reason == EndReason.NOT_ENDED || reason == EndReason.UNRECOGNIZED) {
            return KvResult.failed(KvError.MALFORMED_COMMAND);
        }
        table.endSessions(
                token -> token.getUser().equals(user)
                        && (hash.isEmpty() || token.getHash().equals(hash)),
                reason);
        return success();
    }

    private KvResult success() {
        return KvResult.of(store.mvccWriter().revision());
    }
}
