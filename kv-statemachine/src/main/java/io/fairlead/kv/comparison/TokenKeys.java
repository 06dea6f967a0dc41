package io.fairlead.kv.comparison;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.SetTokenKeyRequest;
import java.security.SecureRandom;

/**
 * Chooses the key that signs login tokens. The key is part of the store's hash, so it must reach all members through
 * the log. A restored store has no key, and restores below feature level 3 gave each member its own.
 */
public final class TokenKeys {
    private static final int KEY_BYTES = 32;

    private TokenKeys() {}

    /** Returns a new random key. */
    public static ByteString generate() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return ByteString.copyFrom(key);
    }

    /**
     * Returns whether the cluster-wide key for login tokens still has to be set with a
     * {@link #buildSetTokenKeyRequest}.
     */
    public static boolean needsSharedKey(KvStore store) {
        AuthState state = store.accounts().state();
        return state.getEnabled() && !state.getTokenKeyShared() && store.supports(Feature.SHARED_TOKEN_KEY);
    }

    /**
     * Returns a request that sets the token key. It uses this member's key if there is one, so that upgrading a healthy
     * cluster invalidates no token.
     */
    public static SetTokenKeyRequest buildSetTokenKeyRequest(KvStore store) {
        ByteString own = store.accounts().state().getTokenKey();
        return SetTokenKeyRequest.newBuilder()
                .setTokenKey(own.isEmpty() ? generate() : own)
                .build();
    }
}
