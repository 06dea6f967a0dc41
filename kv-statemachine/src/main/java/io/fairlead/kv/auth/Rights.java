package io.fairlead.kv.auth;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The effective permissions of a user, combined from all of the user's roles. Immutable. */
public final class Rights {
    private final long revision;
    private final String user;
    private final List<String> roles;
    private final boolean isRoot;
    private final KeyRanges readable;
    private final KeyRanges writable;

    private Rights(long revision, User user, KeyRanges readable, KeyRanges writable) {
        this.revision = revision;
        this.user = user.getName().toStringUtf8();
        this.roles = user.getRolesList();
        this.isRoot = roles.contains(Accounts.ROOT);
        this.readable = readable;
        this.writable = writable;
    }

    /** Computes the permissions of {@code user} from {@code roles}, both as of the given auth revision. */
    static Rights of(long revision, User user, Map<String, Role> roles) {
        List<KeyRange> readable = new ArrayList<>();
        List<KeyRange> writable = new ArrayList<>();
        for (String name : user.getRolesList()) {
            Role role = roles.get(name);
            for (Permission permission : role == null ? List.<Permission>of() : role.getKeyPermissionList()) {
                KeyRange range = KeyRange.of(
                        permission.getKey().toByteArray(),
                        permission.getRangeEnd().toByteArray());
                if (permission.getPermType() != Permission.Type.WRITE) {
                    readable.add(range);
                }
                if (permission.getPermType() != Permission.Type.READ) {
                    writable.add(range);
                }
            }
        }
        return new Rights(revision, user, KeyRanges.union(readable), KeyRanges.union(writable));
    }

    /** Estimates the memory that this object retains. */
    long heapBytes() {
        return 256 + 2L * user.length() + readable.heapBytes() + writable.heapBytes();
    }

    long revision() {
        return revision;
    }

    /** Returns the name of the user. */
    String user() {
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

    /** Returns whether the user may read every possible key in the range. */
    public boolean mayRead(KeyRange range) {
        return isRoot || readable.cover(range);
    }

    /** Returns whether the user may write every possible key in the range. */
    public boolean mayWrite(KeyRange range) {
        return isRoot || writable.cover(range);
    }

    /** Returns whether the user may read all keys of a lease. */
    boolean mayReadKeysOf(long lease, AttachedKeys attached) {
        return isRoot || readable.coverKeysOf(lease, attached);
    }

    /** Returns whether the user may write all keys of a lease. */
    boolean mayWriteKeysOf(long lease, AttachedKeys attached) {
        return isRoot || writable.coverKeysOf(lease, attached);
    }
}
