package io.fairlead.kv.apply;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.apply.AuthExecutor.RejectedChangeException;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ConfirmExternal;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.MapGroup;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.Session;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.proto.UserAddOptions;
import java.util.Set;
import java.util.TreeSet;

/** Changes the users of an identity provider and the roles of its groups. <b>Threads:</b> the applier thread only. */
record ExternalUserExecutor(StoreWriter store, AuthExecutor auth) {

    /** Returns whether the auth revision must be incremented. */
    boolean mapGroup(MapGroup request) {
        requireFeature();
        AuthExecutor.validateName(request.getGroup(), KvError.MALFORMED_COMMAND);
        // As in etcd, the root role can be used without having been added.
        Role role = request.getRole().equals(Accounts.ROOT)
                        && store.auth().accounts().role(Accounts.ROOT) == null
                ? Role.newBuilder().setName(request.getRoleBytes()).build()
                : auth.requireRole(request.getRole());
        Set<String> groups = new TreeSet<>(role.getGroupsList());
        if (request.getRemove() && !groups.remove(request.getGroup())) {
            throw new RejectedChangeException(KvError.ROLE_NOT_GRANTED);
        }
        if (!request.getRemove() && !groups.add(request.getGroup())) {
            return false;
        }
        auth.putWithinLimits(role.toBuilder().clearGroups().addAllGroups(groups).build());
        return true;
    }

    /** Returns whether the user's roles have changed, which needs a new auth revision. */
    boolean confirm(ConfirmExternal request) {
        requireFeature();
        Accounts accounts = store.auth().accounts();
        ExternalIdentity identity = request.getIdentity();
        String name = request.getUser();
        AuthExecutor.validateName(name, KvError.USER_EMPTY);
        User before = accounts.user(name);
        if (before == null ? accounts.externalUser(identity) != null : !Accounts.isPerson(before, identity)) {
            throw new RejectedChangeException(KvError.USER_EXISTS);
        }
        String expected = request.getExpectedRefreshToken();
        if (!expected.isEmpty()
                && (before == null
                        || !before.getExternal().getEncryptedRefreshToken().equals(expected))) {
            throw new RejectedChangeException(KvError.USER_NOT_FOUND);
        }
        long confirmed = request.getExpectedConfirmedMillis();
        if (confirmed != 0
                && store.featureLevel().supports(Feature.UNCHECKED_USERS)
                && (before == null || before.getExternal().getConfirmedMillis() != confirmed)) {
            throw new RejectedChangeException(KvError.USER_NOT_FOUND);
        }
        User after = (before == null ? User.newBuilder() : before.toBuilder())
                .setName(request.getUserBytes())
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .setExternal(identity)
                .build();
        if (before == null && accounts.rolesOf(after).isEmpty()) {
            // Otherwise everybody with an account at a public provider could use up the limit of users.
            throw new RejectedChangeException(KvError.ROLE_NOT_GRANTED);
        }
        auth.putWithinLimits(after);
        if (identity.getValidUntilMillis() == 0) {
            store.auth().endSessions(token -> token.getUser().equals(name), Session.EndReason.REMOVED_AT_PROVIDER);
        }
        return before != null && !accounts.rolesOf(before).equals(accounts.rolesOf(after));
    }

    private void requireFeature() {
        if (!store.featureLevel().supports(Feature.SINGLE_SIGN_ON)) {
            throw new RejectedChangeException(KvError.MALFORMED_COMMAND); // as in earlier releases
        }
    }
}
