package io.fairlead.server.adapter.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreeWrites;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.BuiltInCaller;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ForwardingCaller;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ReplicaException;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The identities of a connection. ACLs are checked against its {@link AclIdentities}. For the store, it is the user
 * whose password or API token is in the last of its valid digest or SASL credentials.
 *
 * <p><b>Threads:</b> the adapter's event loop; any for {@link Caller}'s methods.
 */
final class ConnectionCredentials implements BuiltInCaller {
    static final String CALL = "zookeeper";

    private final Replica replica;
    private final SessionOwners owners;
    private final BasicAuthenticator authenticator;
    private final Authenticator saslAuthenticator;
    private final Channel channel;
    private final String address;
    private final Supplier<String> commonName;
    private final AclIdentities identities;
    private volatile @Nullable Proof accepted;

    /** Null without a token. An owner outlives the login token, as a session must. */
    private volatile @Nullable Caller authenticated;

    private volatile @Nullable Login login;

    private volatile boolean hasFailedLogin;

    /** What a client has sent to log in. It is checked again when authentication is enabled or disabled. */
    private sealed interface Proof {}

    private record Sasl(DigestMd5 response) implements Proof {}

    private record Digest(String name, String password) implements Proof {
        String header() {
            return BasicAuthenticator.basicHeader(name + ":" + password);
        }
    }

    ConnectionCredentials(
            SessionOwners owners,
            BasicAuthenticator authenticator,
            Authenticator saslAuthenticator,
            Channel channel,
            Supplier<String> commonName) {
        this.commonName = commonName;
        this.owners = owners;
        replica = owners.replica();
        this.authenticator = authenticator;
        this.saslAuthenticator = saslAuthenticator;
        this.channel = channel;
        address = NetUtil.toSocketAddressString((InetSocketAddress) channel.remoteAddress());
        identities = new AclIdentities(address, replica.memory());
    }

    static String digest(String algorithm, ByteString secret) {
        return Base64.getEncoder().encodeToString(Hashes.of(algorithm).digest(secret.toByteArray()));
    }

    /** Takes over the client's certificate. The TLS handshake is complete once a request has arrived. */
    void onSessionOpened() {
        identities.addCertificateOf(channel);
        updateLogin();
    }

    /**
     * Adds credentials and returns whether they were accepted. As in ZooKeeper, a wrong password is not an error: it
     * yields an identity that matches no ACL.
     */
    CompletionStage<Boolean> addAuth(String scheme, ByteString secret) {
        if (!scheme.equals("digest")) {
            return completedFuture(scheme.equals("ip") || (scheme.equals("x509") && identities.hasCertificate()));
        }
        if (secret.size() > ZooKeeperLimits.SECRET.max()) {
            RefusalLog.exceeded(ZooKeeperLimits.SECRET, address);
            return completedFuture(false);
        }
        String text = secret.toStringUtf8();
        // The name is shown in ACLs, so a token must not be taken for one.
        String[] parts = !text.contains(":") && isApiToken(text) ? new String[] {"", text} : text.split(":", 2);
        if (!identities.add(Acls.newIdentity(scheme, parts[0] + ":" + digest("SHA-1", secret)))) {
            return completedFuture(false);
        }
        return parts.length < 2 ? completedFuture(true) : authenticate(new Digest(parts[0], parts[1]));
    }

    /** Checks a SASL response and returns whether it was accepted. The stage completes on the event loop. */
    CompletionStage<Boolean> addSasl(DigestMd5 response) {
        Sasl proof = new Sasl(response);
        return exchange(proof)
                .thenApplyAsync(
                        any -> proof.equals(accepted) && identities.add(Acls.newIdentity("sasl", response.user())),
                        owners.treeCache().loop());
    }

    private boolean isApiToken(String text) {
        return ApiTokens.hasUsualForm(text) || ApiTokens.find(text, owners.accounts()) != null;
    }

    private CompletionStage<Boolean> authenticate(Proof candidate) {
        return exchange(candidate).thenCompose(any -> {
            if (!(candidate instanceof Digest digest) || !candidate.equals(accepted) || isTokenCurrent()) {
                return completedFuture(true);
            }
            authenticator.invalidate(digest.header()); // The token was cached before a change of the user.
            return exchange(candidate);
        });
    }

    private boolean isTokenCurrent() {
        return owners.authRevision() == 0
                ? token().isEmpty()
                : !token().isEmpty() && !replica.user(this).isEmpty();
    }

    private void setToken(String token) {
        authenticated = token.isEmpty()
                ? null
                : replica.ownerOf(new ForwardingCaller(this) {
                    @Override
                    public String token() {
                        return token;
                    }
                });
        updateLogin();
    }

    /** Looks up whom the credentials name now. A certificate can name a user that is added later. */
    synchronized void updateLogin() {
        login = Login.of(this, replica, owners.accounts());
    }

    /** The owner that a session needs for these credentials; null if they name no user. */
    @Nullable Login login() {
        return login;
    }

    private CompletionStage<String> issueToken(Proof proof) {
        return proof instanceof Sasl sasl
                ? saslAuthenticator.authenticateSasl(this, sasl.response.user(), sasl.response::proves)
                : authenticator.authenticate(this, ((Digest) proof).header());
    }

    private CompletionStage<Boolean> exchange(Proof candidate) {
        return issueToken(candidate)
                .thenApply(issued -> {
                    accepted = candidate;
                    setToken(issued);
                    return true;
                })
                .exceptionallyCompose(failure -> {
                    if (!(Failures.unwrap(failure) instanceof AuthException)) {
                        return failedFuture(failure);
                    }
                    // Any other digest is meant for ACLs only, as in ZooKeeper.
                    if (!(candidate instanceof Digest digest)
                            || owners.accounts().user(digest.name) != null
                            || isApiToken(digest.password)) {
                        hasFailedLogin = true;
                    }
                    if (candidate.equals(accepted)) {
                        accepted = null;
                        setToken("");
                    }
                    return completedFuture(true);
                });
    }

    /** Authenticates again if authentication has been enabled or disabled since the client did. */
    void refreshToken() {
        Proof current = accepted;
        if (current != null && token().isEmpty() != (owners.authRevision() == 0)) {
            var unused = authenticate(current);
        }
    }

    ZnodeRights rights() {
        return new ZnodeRights(replica.rights(this), owners.services());
    }

    List<ZnodeAcl> identities(ZnodeRights rights) {
        List<ZnodeAcl> own = identities.usableAt(replica.featureLevel());
        if (accepted instanceof Sasl sasl && sasl.response.user().equals(Accounts.ROOT) && owners.authRevision() == 0) {
            return Stream.concat(own.stream(), Stream.of(Acls.ROOT)).toList(); // Somebody must be able to repair ACLs.
        }
        return rights.rights().user().isEmpty()
                ? own
                : Stream.concat(own.stream(), rights.identity()).toList();
    }

    /** Releases the memory of the identities. */
    void close() {
        identities.close();
    }

    /** Whether the client is authenticated or has the anonymous role, or authentication is disabled. */
    boolean isUser() {
        return replica.allows(this, Need.USER);
    }

    boolean canRead(KeyRange range) {
        return replica.allows(this, Need.reading(range));
    }

    boolean canWrite(TreeWrite write) {
        return replica.allows(this, TreeWrites.requiredPermissions(List.of(write)));
    }

    /** Authorizes a read through the replica, so that it is counted and audited. Throws if it is rejected. */
    void require(String path, BiPredicate<ZnodeRights, String> permission) {
        Need need = ZnodeRights.need(owners.services(), path, permission);
        try {
            Reason.NO_AUTH.throwUnless(replica.read(this, need, Freshness.LOCAL, Length.SHORT, store -> true)
                    .toCompletableFuture()
                    .getNow(false));
        } catch (CompletionException e) {
            throw new TreeException(toErrorReason(e));
        }
    }

    /** Counts a watch against the user's limits, or throws. Returns the action that ends the count. */
    Runnable countWatch(String path) {
        try {
            return replica.countWatch(this, ZnodeRights.keyOf(path));
        } catch (ReplicaException e) {
            throw new TreeException(toErrorReason(e));
        }
    }

    /**
     * Converts a rejection by the store to a ZooKeeper error. Any other failure is rethrown and closes the connection,
     * because the request may have taken effect.
     */
    Reason toErrorReason(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        Reason reason = cause instanceof LimitExceededException
                ? Reason.QUOTA_EXCEEDED
                : switch (WebErrors.of(cause).status()) {
                    case 401, 403 -> Reason.NO_AUTH;
                    case 413 -> Reason.BAD_ARGUMENTS;
                    case 429, 507 -> Reason.QUOTA_EXCEEDED;
                    default -> throw new CompletionException(cause);
                };
        if (reason != Reason.NO_AUTH) {
            RefusalLog.log(cause, address);
        }
        return reason;
    }

    @Override
    public String token() {
        Caller current = authenticated;
        return current == null ? "" : current.token();
    }

    @Override
    public @Nullable Owner owner() {
        Caller current = authenticated;
        return current == null ? null : current.owner();
    }

    @Override
    public String commonName() {
        return commonName.get();
    }

    /** Without a protocol, a client with wrong credentials does not get the anonymous role. */
    @Override
    public @Nullable Protocol protocol() {
        return hasFailedLogin ? null : Protocol.ZOOKEEPER;
    }

    @Override
    public String call() {
        return CALL;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean isCancelled() {
        return !channel.isOpen();
    }

    @Override
    public void whenCancelled(Runnable action) {
        // No request of this adapter waits for long.
    }
}
