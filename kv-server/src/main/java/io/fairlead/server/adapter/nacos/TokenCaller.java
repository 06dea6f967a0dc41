package io.fairlead.server.adapter.nacos;

import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ForwardingCaller;

/** A caller whose token comes from the Nacos message instead of the transport's headers. */
final class TokenCaller extends ForwardingCaller {
    /** The token issued when authentication is disabled, because clients reject an empty one. */
    static final String ANONYMOUS_TOKEN = "nobody";

    private final String token;

    private TokenCaller(Caller caller, String token) {
        super(caller);
        this.token = token;
    }

    static Caller of(Caller caller, String token) {
        return isToken(token) ? new TokenCaller(caller, token) : caller;
    }

    /** Whether the value of {@code accessToken} is a credential, be it valid or not. */
    static boolean isToken(String value) {
        return !value.isEmpty() && !value.equals(ANONYMOUS_TOKEN);
    }

    @Override
    public String token() {
        return token;
    }
}
