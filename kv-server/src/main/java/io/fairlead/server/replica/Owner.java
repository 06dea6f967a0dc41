package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The client on whose behalf the server keeps something after a request has ended: a watch, a subscription, or an
 * instance that is bound to a connection. Use it as the {@link Caller} of everything that is done for that client.
 *
 * <p>An owner has its user's current permissions. It outlives the login token of its request, but it loses all
 * permissions when the user is deleted, the password changes, or the API token expires or is revoked.
 *
 * <p><b>Threads:</b> any. It does not keep the request in memory, and is never canceled.
 */
public final class Owner implements Caller {
    private final String token;
    private final String commonName;
    private final @Nullable Protocol protocol;
    private final String call;
    private final String address;

    /** Whether {@link #commonName} comes from {@link #ofUser}, and not from a certificate. */
    final boolean isStoredName;

    /** Null until the credentials have been verified, which needs authentication to be enabled. */
    volatile @Nullable Login login;

    /** The user of a verified login token, and the hash of that user's password at the time. */
    record Login(String user, ByteString password) {}

    Owner(
            String token,
            String commonName,
            @Nullable Protocol protocol,
            String call,
            String address,
            boolean isStoredName) {
        this.isStoredName = isStoredName;
        this.token = token;
        this.commonName = commonName;
        this.protocol = protocol;
        this.call = call;
        this.address = address;
    }

    /**
     * Returns an owner for a user name that the server has stored or that an operator has configured. Never pass a name
     * that a client has supplied.
     *
     * @param call describes the work in the audit log
     */
    public static Owner ofUser(String user, String call) {
        return new Owner("", user, null, call, "", true);
    }

    @Override
    public Owner owner() {
        return this;
    }

    @Override
    public String token() {
        return token;
    }

    @Override
    public String commonName() {
        return commonName;
    }

    @Override
    public @Nullable Protocol protocol() {
        return protocol;
    }

    @Override
    public String call() {
        return call;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void whenCancelled(Runnable action) {
        // Never canceled.
    }
}
