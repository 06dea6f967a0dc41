package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.util.concurrent.CompletionStage;

/** The {@code username} and {@code password} of a request. Each is empty if it is missing. <b>Threads:</b> any. */
record NacosPassword(String name, String password) {
    boolean isEmpty() {
        return name.isEmpty() && password.isEmpty();
    }

    /** A name with a colon is left out. It would end at the colon, and an API token is valid with any name. */
    String basicHeader() {
        return BasicAuthenticator.basicHeader((name.contains(":") ? "" : name) + ":" + password);
    }

    /** Returns a token for these credentials; empty if there are none, or if authentication is disabled. */
    CompletionStage<String> toToken(BasicAuthenticator authenticator, Replica replica, Caller caller) {
        if (isEmpty()) {
            return completedFuture("");
        }
        String header = basicHeader();
        return authenticator.authenticate(caller, header).thenCompose(token -> {
            Rights rights = replica.rights(TokenCaller.of(caller, token));
            if (rights.isRoot() || (!token.isEmpty() && !rights.user().isEmpty())) {
                return completedFuture(token);
            }
            // The cached token has ended, or is the empty one from before authentication was enabled.
            authenticator.invalidate(header);
            return authenticator.authenticate(caller, header);
        });
    }

    @Override
    public String toString() {
        return name;
    }
}
