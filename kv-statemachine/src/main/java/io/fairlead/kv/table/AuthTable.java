package io.fairlead.kv.table;

import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.Session;
import io.fairlead.kv.proto.TokenUsesRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.function.Predicate;

/**
 * Stores users, roles and the authentication status, one record each. They are also kept in memory, because every
 * request needs a permission check.
 *
 * <p>The keys are {@code auth/state}, which has the token key, {@code auth/user/...}, {@code auth/role/...} and
 * {@code auth/session/...}. API tokens, anonymous roles and people with single sign-on are users named
 * {@code token:NAME}, {@code anonymous:PROTOCOL} and {@code oidc:NAME}. A sign-in session is a token record, which is
 * hashed but not backed up.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
@SuppressWarnings("deprecation") // Deprecated only for applications.
public final class AuthTable {
    private final BatchBuffer batch;
    private final Accounts accounts = new Accounts();

    /** Loads users and roles from the database. Changes are written to {@code batch}. */
    public AuthTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        new AuthReader(db, null).visitAuthRecords(accounts::put, accounts::set, accounts::put, accounts::putSession);
    }

    /** Returns the current users and roles, which any thread may read. */
    public Accounts accounts() {
        return accounts;
    }

    /** Adds a user, or replaces the one of that name. */
    public void put(User user) {
        String name = user.getName().toStringUtf8();
        User before = accounts.user(name);
        if (before != null && !before.getPassword().equals(user.getPassword())) {
            endSessions(
                    token -> token.getUser().equals(name)
                            && token.getSession().getParentHash().isEmpty(),
                    Session.EndReason.PASSWORD_CHANGED);
        }
        accounts.put(user);
        batch.put(Family.META, AuthReader.recordKey(AuthReader.USER, name), user.toByteArray());
    }

    public void removeUser(String name) {
        User user = accounts.user(name);
        if (user != null && user.hasApiToken()) {
            endSessions(
                    token -> token.getSession()
                            .getParentHash()
                            .equals(user.getApiToken().getHash()),
                    Session.EndReason.TOKEN_REVOKED);
        } else {
            endSessions(token -> token.getUser().equals(name), Session.EndReason.USER_DELETED);
        }
        accounts.removeUser(name);
        delete(AuthReader.recordKey(AuthReader.USER, name));
    }

    /** Advances the last use of an API token, if it exists. */
    public void recordUse(TokenUsesRequest.Use use) {
        User record = accounts.apiToken(use.getToken());
        if (record != null
                && !record.getApiToken().hasSession()
                && use.getMillis() > record.getApiToken().getLastUsedMillis()) {
            put(record.toBuilder()
                    .setApiToken(record.getApiToken().toBuilder().setLastUsedMillis(use.getMillis()))
                    .build());
        }
    }

    /** Adds a role, or replaces the one of that name. */
    public void put(Role role) {
        accounts.put(role);
        batch.put(
                Family.META,
                AuthReader.recordKey(AuthReader.ROLE, role.getName().toStringUtf8()),
                role.toByteArray());
    }

    public void removeRole(String name) {
        accounts.removeRole(name);
        delete(AuthReader.recordKey(AuthReader.ROLE, name));
    }

    /** Stores the authentication state. A new auth revision makes earlier changes of users and roles take effect. */
    public void setAuthState(AuthState state) {
        if (!state.getEnabled()) {
            endSessions(token -> true, Session.EndReason.AUTHENTICATION_DISABLED);
        }
        accounts.set(state);
        batch.put(Family.META, AuthReader.recordKey(AuthReader.STATE, ""), state.toByteArray());
    }

    /** Adds or replaces the record of a sign-in session. */
    public void putSession(User session) {
        accounts.putSession(session);
        batch.put(Family.META, sessionKey(session), session.toByteArray());
    }

    public void removeSession(User session) {
        accounts.removeSession(session);
        delete(sessionKey(session));
    }

    /** Ends sessions. Each remains as a token that has expired on every clock, with the first reason that ended it. */
    public void endSessions(Predicate<ApiToken> condition, Session.EndReason reason) {
        for (User session : accounts.sessions()) {
            ApiToken token = session.getApiToken();
            if (token.getSession().getEndReason() == Session.EndReason.NOT_ENDED && condition.test(token)) {
                User.Builder ended = session.toBuilder();
                ended.getApiTokenBuilder()
                        .setExpiresMillis(1)
                        .getSessionBuilder()
                        .setEndReason(reason);
                putSession(ended.build());
            }
        }
    }

    private static byte[] sessionKey(User session) {
        return AuthReader.recordKey(AuthReader.SESSION, session.getName().toStringUtf8());
    }

    private void delete(byte[] key) {
        batch.delete(Family.META, key, key.length);
    }
}
