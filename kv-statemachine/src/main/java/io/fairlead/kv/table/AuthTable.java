package io.fairlead.kv.table;

import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;

/**
 * Stores users, roles and the authentication status, one record each. They are also kept in memory, because every
 * request needs a permission check.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class AuthTable {
    private final BatchBuffer batch;
    private final Accounts accounts = new Accounts();

    /** Loads users and roles from the database. Changes are written to {@code batch}. */
    public AuthTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        new AuthReader(db, null).visitAuthRecords(accounts::put, accounts::set, accounts::put);
    }

    /** Returns the current users and roles, which any thread may read. */
    public Accounts accounts() {
        return accounts;
    }

    /** Adds a user, or replaces the one of that name. */
    public void put(User user) {
        accounts.put(user);
        batch.put(
                Family.META,
                AuthReader.recordKey(AuthReader.USER, user.getName().toStringUtf8()),
                user.toByteArray());
    }

    public void removeUser(String name) {
        accounts.removeUser(name);
        delete(AuthReader.recordKey(AuthReader.USER, name));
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
        accounts.set(state);
        batch.put(Family.META, AuthReader.recordKey(AuthReader.STATE, ""), state.toByteArray());
    }

    private void delete(byte[] key) {
        batch.delete(Family.META, key, key.length);
    }
}
