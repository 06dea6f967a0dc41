package io.fairlead.server.service.access;

import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.auth.ApiTokens;

/** Finds out whether enabling authentication would lock the operator out. */
public final class RootCredentials {
    private RootCredentials() {}

    /** Returns whether a password or a valid API token has the root role. Client certificates are not known here. */
    public static boolean exist(Accounts accounts, long nowMillis) {
        return accounts.users().stream()
                .filter(user -> user.hasApiToken()
                        ? !ApiTokens.hasExpired(user.getApiToken(), nowMillis)
                        : !user.getPassword().isEmpty())
                .map(ApiTokens::userOf)
                .anyMatch(name -> {
                    Rights rights = accounts.permissionsOf(name);
                    // The clients give the user root its role when they enable authentication.
                    return name.equals(Accounts.ROOT) || (rights != null && rights.isRoot());
                });
    }
}
