package io.fairlead.kv.auth;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The effective permissions of a user, combined from all of the user's roles. Immutable. */
public final class Rights {
    /** The permissions of the server, and of every caller when authentication is disabled. */
    public static final Rights ALL =
            of(0, User.newBuilder().addRoles(Accounts.ROOT).build(), Map.of(), false);

    /** The permissions of a caller without valid credentials. */
    public static final Rights NONE = of(0, User.getDefaultInstance(), Map.of(), false);

    final boolean coversStores;

    private final long revision;
    private final String user;
    private final List<String> roles;
    private final boolean isRoot;
    private final boolean isAnonymous;
    private final List<String> administered;
    private final KeyRanges readable;
    private final KeyRanges writable;

    private Rights(
            long revision,
            User user,
            KeyRanges readable,
            KeyRanges writable,
            List<String> administered,
            boolean coversStores) {
        this.coversStores = coversStores;
        this.administered = administered;
        this.revision = revision;
        this.user = user.getName().toStringUtf8();
        this.roles = user.getRolesList();
        this.isRoot = roles.contains(Accounts.ROOT);
        this.isAnonymous = user.getAnonymous();
        this.readable = readable;
        this.writable = writable;
    }

    /** Computes the permissions of {@code user} from {@code roles}, both as of the given auth revision. */
    static Rights of(long revision, User user, Map<String, Role> roles, boolean coversStores) {
        List<KeyRange> readable = new ArrayList<>();
        List<KeyRange> writable = new ArrayList<>();
        Set<String> administered = new TreeSet<>();
        for (String name : user.getRolesList()) {
            Role role = roles.get(name);
            for (Permission permission : role == null ? List.<Permission>of() : role.getKeyPermissionList()) {
                List<KeyRange> ranges = rangesOf(permission, coversStores);
                if (permission.getPermType() != Permission.Type.WRITE) {
                    readable.addAll(ranges);
                }
                if (permission.getPermType() != Permission.Type.READ) {
                    writable.addAll(ranges);
                }
                if (permission.getAdmin()
                        && !user.getAnonymous()
                        && !permission.getGrant().isEmpty()) {
                    administered.add(Delegation.namespaceOf(permission.getGrant()));
                }
            }
        }
        return new Rights(
                revision,
                user,
                KeyRanges.union(readable),
                KeyRanges.union(writable),
                List.copyOf(administered),
                coversStores);
    }

    /** The stores of a namespace are derived from its instances, so that stored grants need no migration. */
    private static List<KeyRange> rangesOf(Permission permission, boolean coversStores) {
        KeyRange range = KeyRange.of(
                permission.getKey().toByteArray(), permission.getRangeEnd().toByteArray());
        if (!coversStores
                || !permission.getGrant().startsWith("namespace:")
                || !permission.getKey().startsWith(ByteString.copyFromUtf8(SystemKeys.INSTANCES))) {
            return List.of(range);
        }
        ByteString namespace = permission.getKey().substring(SystemKeys.INSTANCES.length());
        return List.of(
                range,
                KeyRange.ofPrefix(ByteString.copyFromUtf8(SystemKeys.STORES)
                        .concat(namespace)
                        .toByteArray()));
    }

    /** Estimates the memory that this object retains. */
    long heapBytes() {
        return 256 + 2L * user.length() + readable.heapBytes() + writable.heapBytes();
    }

    /** Returns the auth revision that these permissions were computed from. */
    public long revision() {
        return revision;
    }

    /** Returns the name of the user; empty for {@link #ALL} and {@link #NONE}. */
    public String user() {
        return user;
    }

    /** Returns the names of the user's roles. */
    List<String> roles() {
        return roles;
    }

    /** Returns whether the user has the root role, which has all permissions. */
    public boolean isRoot() {
        return isRoot;
    }

    /** Returns the namespaces on which the user has an admin grant, in order. */
    public List<String> administered() {
        return administered;
    }

    /** Returns whether the user has the root role or administers a namespace. */
    public boolean isAdministrator() {
        return isRoot || !administered.isEmpty();
    }

    /** Returns whether the user may read every possible key in the range. */
    public boolean mayRead(KeyRange range) {
        return isRoot || readable.covers(range);
    }

    /** Returns whether the user may write every possible key in the range. */
    public boolean mayWrite(KeyRange range) {
        return isRoot || writable.covers(range);
    }

    /**
     * Returns whether the caller has no credentials, and these are the permissions of its protocol's anonymous role.
     */
    public boolean isAnonymous() {
        return isAnonymous;
    }

    /** Returns the error for a missing permission. An anonymous caller is asked for credentials. */
    public KvError denial() {
        return isAnonymous ? KvError.USER_EMPTY : KvError.PERMISSION_DENIED;
    }

    /** Returns whether the user may read at least one possible key in the range. */
    public boolean mayReadAny(KeyRange range) {
        return isRoot || readable.overlaps(range);
    }

    /** Returns whether the user may write at least one possible key in the range. */
    public boolean mayWriteAny(KeyRange range) {
        return isRoot || writable.overlaps(range);
    }

    /** Returns the parts of a range that the user may read, in key order. */
    public List<KeyRange> readable(KeyRange range) {
        return isRoot ? List.of(range) : readable.intersect(range);
    }

    /** Returns the parts of a range that the user may write, in key order. */
    public List<KeyRange> writable(KeyRange range) {
        return isRoot ? List.of(range) : writable.intersect(range);
    }

    /** Returns whether the user may read all keys of a lease. */
    boolean mayReadLeaseKeys(long lease, AttachedKeys attached) {
        return isRoot || readable.coversAllKeysOfLease(lease, attached);
    }

    /** Returns whether the user may write all keys of a lease. */
    boolean mayWriteLeaseKeys(long lease, AttachedKeys attached) {
        return isRoot || writable.coversAllKeysOfLease(lease, attached);
    }
}
