package io.fairlead.server.adapter.shared;

import static io.fairlead.server.api.http.WebException.validated;

import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.User;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.ScopePrefix;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.ApiTokenStore;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;

/** Finds the namespace and group of a Eureka or Consul request. A scope selects services, and grants no permission. */
public final class RequestScopes {
    private RequestScopes() {}

    /**
     * Returns the scope of the {@link ScopePrefix}, or else that of the API token, or else the default one.
     *
     * @throws WebException if a name is invalid
     */
    public static RegistryScope of(Replica replica, WebRequest request) {
        String namespace = request.parameters().get(ScopePrefix.NAMESPACE);
        return namespace == null
                ? ofToken(replica.accounts(), request)
                : validated(() -> RegistryScope.parse(
                        namespace, request.parameters().getOrDefault(ScopePrefix.GROUP, InstanceKey.DEFAULT_GROUP)));
    }

    /** A token selects its scope also while authentication is disabled, so that enabling it moves no client. */
    private static RegistryScope ofToken(Accounts accounts, WebRequest request) {
        if (!accounts.hasApiTokens()) {
            return RegistryScope.DEFAULT;
        }
        String token = request.caller().token();
        String header = token.isEmpty() ? request.headers().get("authorization") : null;
        User record = ApiTokens.find(
                header != null && BasicAuthenticator.isBasic(header) ? BasicAuthenticator.passwordIn(header) : token,
                accounts);
        return record == null ? RegistryScope.DEFAULT : ApiTokenStore.scopeOf(record);
    }
}
