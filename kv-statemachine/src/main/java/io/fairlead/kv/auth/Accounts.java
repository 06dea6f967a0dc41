package io.fairlead.kv.auth;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.internal.Internal;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The users, the roles and the authentication status, as of the last applied command.
 *
 * <p><b>Threads:</b> only the applier thread modifies it, and it sets the state after all other changes. Any thread may
 * read.
 */
public final class Accounts {
    /** The name of the user that must exist when authentication is enabled, and of the role with all permissions. */
    public static final String ROOT = "root";

    /** The number of sessions that one user can have. As many ended ones are remembered. */
    public static final int MAX_SESSIONS_PER_USER = 32;
    /** The number of session records of all users. */
    public static final int MAX_SESSIONS = 10_000;

    /**
     * The size limit of the permission cache. Each user's entry copies the permissions of its roles, so the cache could
     * be far larger than the roles.
     */
    private static final long MAX_CACHED_BYTES =
            Math.max(16L << 20, Runtime.getRuntime().maxMemory() / 32);

    private final Map<String, User> users = new ConcurrentSkipListMap<>();
    private final Map<String, Role> roles = new ConcurrentSkipListMap<>();
    /** The users that stand for API tokens, by the hash of the token. */
    private final Map<ByteString, User> apiTokens = new ConcurrentHashMap<>();
    /** Sign-in sessions by name. They are found like API tokens, but do not count as users. */
    private final Map<String, User> sessions = new ConcurrentSkipListMap<>();
    /** Cached permissions by user. An entry from an older auth revision is recomputed on demand. */
    private final Map<String, Rights> rights = new ConcurrentHashMap<>();

    private final AtomicLong cachedBytes = new AtomicLong();
    private final AtomicLong removedApiTokens = new AtomicLong();
    private volatile boolean coversStores;
    private volatile Totals totals = new Totals(0, 0, 0, 0);
    private volatile AuthState state = AuthState.newBuilder().setRevision(1).build();

    /**
     * The counts and total size of users and roles.
     *
     * @param users the number of users
     * @param roles the number of roles
     * @param permissions the permissions of all roles plus the roles of all users
     * @param bytes the serialized size of all users and roles
     */
    public record Totals(long users, long roles, long permissions, long bytes) {
        /** Returns the totals after replacing a user. Null stands for no user. */
        public Totals replacing(@Nullable User before, @Nullable User after) {
            return plus(before, -1).plus(after, 1);
        }

        /** Returns the totals after replacing a role. Null stands for no role. */
        public Totals replacing(@Nullable Role before, @Nullable Role after) {
            return plus(before, -1).plus(after, 1);
        }

        private Totals plus(@Nullable User user, long sign) {
            return user == null
                    ? this
                    : new Totals(
                            users + sign,
                            roles,
                            permissions + sign * user.getRolesCount(),
                            bytes + sign * user.getSerializedSize());
        }

        private Totals plus(@Nullable Role role, long sign) {
            return role == null
                    ? this
                    : new Totals(
                            users,
                            roles + sign,
                            permissions + sign * role.getKeyPermissionCount(),
                            bytes + sign * role.getSerializedSize());
        }
    }

    /** Returns the current counts and total size of users and roles. */
    public Totals totals() {
        return totals;
    }

    /** Returns whether authentication is enabled. */
    public boolean isEnabled() {
        return state.getEnabled();
    }

    /** Returns whether authentication is enabled, the auth revision, and the key that signs simple tokens. */
    public AuthState state() {
        return state;
    }

    /** Returns the user with this name, or null if there is none. */
    public @Nullable User user(String name) {
        return users.get(name);
    }

    /** Returns whether a user record stands for an API token or for anonymous callers. */
    public static boolean isSpecial(User user) {
        return user.hasApiToken() || user.getAnonymous();
    }

    /** Returns the record of the API token with this hash, or null if there is none. */
    public @Nullable User apiToken(ByteString hash) {
        return apiTokens.get(hash);
    }

    /** Returns the user of an external person, or null if there is none. Scans all users. */
    public @Nullable User externalUser(ExternalIdentity identity) {
        return users.values().stream()
                .filter(user -> isPerson(user, identity))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a user stands for an external person. Names can change and be reused, so they do not count. */
    public static boolean isPerson(User user, ExternalIdentity identity) {
        return user.hasExternal()
                && user.getExternal().getSubject().equals(identity.getSubject())
                && user.getExternal().getIssuer().equals(identity.getIssuer());
    }

    /** Returns the names of a user's own roles and of the roles of its groups, in order. */
    public List<String> rolesOf(User user) {
        if (!user.hasExternal()) {
            return user.getRolesList();
        }
        Set<String> groups = Set.copyOf(user.getExternal().getGroupsList());
        Set<String> names = new TreeSet<>(user.getRolesList());
        roles.forEach((name, role) -> {
            if (!Collections.disjoint(groups, role.getGroupsList())) {
                names.add(name);
            }
        });
        return List.copyOf(names);
    }

    /** Returns the hash of an API token. For a sign-in session, it is that of the token it was made from, or empty. */
    public static ByteString longLivedHash(ApiToken token) {
        return token.hasSession() ? token.getSession().getParentHash() : token.getHash();
    }

    /** Returns how many API tokens have been removed since this object was created. */
    public long removedApiTokens() {
        return removedApiTokens.get();
    }

    /** Returns whether there is any API token. */
    public boolean hasApiTokens() {
        return !apiTokens.isEmpty();
    }

    /** Returns all users, ordered by name. */
    public Collection<User> users() {
        return Collections.unmodifiableCollection(users.values());
    }

    /** Returns the role with this name, or null if there is none. */
    public @Nullable Role role(String name) {
        return roles.get(name);
    }

    /** Returns all roles, ordered by name. */
    public Collection<Role> roles() {
        return Collections.unmodifiableCollection(roles.values());
    }

    /**
     * Checks a user's permissions. Returns the error, or empty if access is allowed. {@code user} is empty for an
     * unauthenticated client.
     */
    public Optional<KvError> refusal(String user, Need need, AttachedKeys attached) {
        if (!isEnabled()) {
            return Optional.empty();
        }
        if (user.isEmpty()) {
            return Optional.of(KvError.USER_EMPTY);
        }
        Rights held = permissionsOf(user);
        if (held == null) {
            return Optional.of(KvError.PERMISSION_DENIED);
        }
        return need.isMetBy(held, attached) ? Optional.empty() : Optional.of(held.denial());
    }

    /** Returns the effective permissions of a user, or null if there is no such user. */
    public @Nullable Rights permissionsOf(String name) {
        long revision = state.getRevision();
        Rights known = rights.get(name);
        if (known != null && known.revision() == revision && known.coversStores == coversStores) {
            return known;
        }
        User user = users.get(name);
        if (user == null) {
            rights.remove(name);
            return null;
        }
        Rights found = Rights.of(
                revision,
                user.hasExternal()
                        ? user.toBuilder()
                                .clearRoles()
                                .addAllRoles(rolesOf(user))
                                .build()
                        : user,
                roles,
                coversStores);
        if (cachedBytes.addAndGet(found.heapBytes()) > MAX_CACHED_BYTES) {
            rights.clear();
            cachedBytes.set(found.heapBytes());
        }
        rights.put(name, found);
        return found;
    }

    /** @deprecated Use {@link #permissionsOf(String)}. */
    @Deprecated
    public @Nullable Rights rights(String name) {
        return permissionsOf(name);
    }

    /**
     * Adds a user, or replaces the user with the same name.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void put(User user) {
        setTotals(totals.replacing(users.put(user.getName().toStringUtf8(), user), user));
        if (user.hasApiToken()) {
            apiTokens.put(user.getApiToken().getHash(), user);
        }
    }

    /**
     * Removes a user.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void removeUser(String name) {
        User removed = users.remove(name);
        setTotals(totals.replacing(removed, null));
        if (removed != null && removed.hasApiToken()) {
            apiTokens.remove(removed.getApiToken().getHash());
            removedApiTokens.incrementAndGet();
        }
    }

    /** Returns the records of all sign-in sessions, including ended ones, ordered by name. */
    public Collection<User> sessions() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    /**
     * Adds or replaces the record of a session.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void putSession(User session) {
        sessions.put(session.getName().toStringUtf8(), session);
        apiTokens.put(session.getApiToken().getHash(), session);
    }

    /**
     * Removes the record of a session.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void removeSession(User session) {
        sessions.remove(session.getName().toStringUtf8());
        apiTokens.remove(session.getApiToken().getHash());
    }

    /**
     * Adds a role, or replaces the role with the same name.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void put(Role role) {
        setTotals(totals.replacing(roles.put(role.getName().toStringUtf8(), role), role));
    }

    /**
     * Removes a role.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void removeRole(String name) {
        setTotals(totals.replacing(roles.remove(name), null));
    }

    /** Sets the cluster's feature level, which decides what the grant on a namespace covers. */
    @Internal
    public void setFeatureLevel(int level) {
        coversStores = Feature.NAMESPACE_STORES.isAvailableAt(level);
    }

    private void setTotals(Totals next) {
        totals = next;
    }

    /**
     * Sets the state. A new auth revision makes all earlier changes of users and roles take effect.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void set(AuthState next) {
        state = next;
    }
}
