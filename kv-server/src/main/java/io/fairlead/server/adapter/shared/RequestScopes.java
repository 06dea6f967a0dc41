package io.fairlead.server.adapter.shared;

import io.fairlead.server.api.http.ScopePrefix;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.replica.Replica;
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
                ? RegistryScope.DEFAULT
                : parse(namespace, request.parameters().getOrDefault(ScopePrefix.GROUP, InstanceKey.DEFAULT_GROUP));
    }

    /**
     * Returns the scope of a request that can also name a namespace in its protocol's own way.
     *
     * @param namespace takes precedence over the token's; empty if the request names none
     * @throws WebException if a name is invalid, or the path has another namespace
     */
    public static RegistryScope of(Replica replica, WebRequest request, String namespace) {
        RegistryScope scope = of(replica, request);
        if (namespace.isEmpty() || namespace.equals(scope.namespace())) {
            return scope;
        }
        RegistryScope named = parse(namespace, InstanceKey.DEFAULT_GROUP);
        if (request.parameters().containsKey(ScopePrefix.NAMESPACE)) {
            throw new WebException(
                    400,
                    "the request names the namespace '" + namespace + "', but its path names '" + scope.namespace()
                            + "'");
        }
        return named;
    }

    private static RegistryScope parse(String namespace, String group) {
        try {
            return RegistryScope.parse(namespace, group);
        } catch (IllegalArgumentException e) {
            throw new WebException(400, String.valueOf(e.getMessage()));
        }
    }
}
