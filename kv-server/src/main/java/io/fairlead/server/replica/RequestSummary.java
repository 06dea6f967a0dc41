package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseHoldersRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.SessionRequest;
import io.fairlead.kv.proto.SetGrant;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.tree.TreeWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the keys, leases, users and roles that a request affects, for logs. Never includes values or passwords.
 */
final class RequestSummary {
    /** A request may have many thousands. */
    private static final int MAX_OBJECTS = 100;

    /** The length limit of one key, and of all entries before the last together. */
    private static final int MAX_CHARS = 1000;

    private final List<String> entries = new ArrayList<>();
    private int chars;
    private boolean isFull;

    private RequestSummary() {}

    static List<String> of(@Nullable MessageLite request) {
        RequestSummary objects = new RequestSummary();
        objects.add(request);
        return objects.entries;
    }

    /** A range that is watched. */
    static List<String> of(KeyRange range) {
        byte[] end = range.to();
        RequestSummary objects = new RequestSummary();
        objects.add(
                "watch ",
                ByteString.copyFrom(range.from()),
                range.isSingle() ? ByteString.EMPTY : ByteString.copyFrom(end == null ? new byte[1] : end));
        return objects.entries;
    }

    private void add(@Nullable MessageLite request) {
        if (request instanceof PutRequest put) {
            add("put ", put.getKey(), ByteString.EMPTY);
        } else if (request instanceof RangeRequest range) {
            add("get ", range.getKey(), range.getRangeEnd());
        } else if (request instanceof DeleteRangeRequest deletion) {
            add("delete ", deletion.getKey(), deletion.getRangeEnd());
        } else if (request instanceof TxnRequest txn) {
            txn.getCompareList().forEach(compare -> add("compare ", compare.getKey(), compare.getRangeEnd()));
            txn.getSuccessList().forEach(this::addOperation);
            txn.getFailureList().forEach(this::addOperation);
        } else if (request instanceof AtomicWriteRequest write) {
            add(write.getTxn());
            write.getRemovalsList().forEach(removal -> add("delete ", removal.getKey(), ByteString.EMPTY));
        } else if (request instanceof TreeRequest tree) {
            TreeWrites.flattenOps(tree.getWritesList())
                    .forEach(op -> add(
                            op.getType().name().toLowerCase(Locale.ROOT) + " node ",
                            op.getPathBytes(),
                            ByteString.EMPTY));
        } else if (request instanceof LeaseGrantRequest grant) {
            add("lease " + Long.toHexString(grant.getID()));
        } else if (request instanceof LeaseRevokeRequest revocation) {
            add("lease " + Long.toHexString(revocation.getID()));
        } else if (request instanceof LeaseHoldersRequest holders) {
            add("lease " + Long.toHexString(holders.getLease()));
        } else if (request instanceof CompactionRequest compaction) {
            add("revision " + compaction.getRevision());
        } else if (request instanceof AlarmRequest alarm) {
            add("alarm " + alarm.getAlarm() + " of member " + Long.toHexString(alarm.getMemberID()));
        } else if (request instanceof AuthenticateRequest authenticate) {
            add("user " + authenticate.getName());
        } else if (request instanceof SessionRequest session) {
            add("user " + session.getUser());
            add("session "
                    + (session.hasEnd()
                                    ? session.getEnd().name()
                                    : session.getChangeCase().name())
                            .toLowerCase(Locale.ROOT));
        } else if (request instanceof ChangeAuthRequest change) {
            addAccount(change);
        } else if (request instanceof ChangeAccessRequest change) {
            addAccess(change);
        }
    }

    private void addOperation(RequestOp operation) {
        switch (operation.getRequestCase()) {
            case REQUEST_PUT -> add(operation.getRequestPut());
            case REQUEST_RANGE -> add(operation.getRequestRange());
            case REQUEST_DELETE_RANGE -> add(operation.getRequestDeleteRange());
            case REQUEST_TXN -> add(operation.getRequestTxn());
            case REQUEST_NOT_SET -> {
                // Nothing is done.
            }
        }
    }

    private void addAccess(ChangeAccessRequest change) {
        if (change.hasSetGrant()) {
            SetGrant grant = change.getSetGrant();
            add("role " + grant.getRole());
            add((grant.getPermissionsCount() == 0
                            ? "revoke"
                            : grant.getPermissions(0).getAdmin()
                                    ? "ADMIN"
                                    : grant.getPermissions(0).getApprove()
                                            ? "APPROVE"
                                            : grant.getPermissions(0).getPermType())
                    + " " + grant.getGrant() + (grant.getDelegate() ? " (delegated)" : ""));
        } else if (change.hasMapGroup()) {
            add("role " + change.getMapGroup().getRole());
            add((change.getMapGroup().getRemove() ? "unmap" : "map") + " group "
                    + change.getMapGroup().getGroup());
        } else if (change.hasConfirmExternal()) {
            ExternalIdentity person = change.getConfirmExternal().getIdentity();
            add("user " + change.getConfirmExternal().getUser());
            String state =
                    person.getValidUntilMillis() == 0 ? "refused " : person.getRefusedMillis() == 0 ? "" : "suspended ";
            add(state + "subject " + person.getSubject());
            person.getGroupsList().forEach(group -> add("group " + group));
        } else {
            User user = change.getPutUser();
            add("user " + user.getName().toStringUtf8());
            user.getRolesList().forEach(role -> add("role " + role));
            if (user.getApiToken().getPipeline()) {
                add("pipeline");
            }
            if (!user.getApiToken().getUser().isEmpty()) {
                add("user " + user.getApiToken().getUser());
            }
        }
    }

    private void addAccount(ChangeAuthRequest change) {
        switch (change.getChangeCase()) {
            case ADD_USER -> add("user " + change.getAddUser().getName());
            case DELETE_USER -> add("user " + change.getDeleteUser().getName());
            case CHANGE_PASSWORD -> add("user " + change.getChangePassword().getName());
            case GRANT_ROLE -> {
                add("user " + change.getGrantRole().getUser());
                add("role " + change.getGrantRole().getRole());
            }
            case REVOKE_ROLE -> {
                add("user " + change.getRevokeRole().getName());
                add("role " + change.getRevokeRole().getRole());
            }
            case ADD_ROLE -> add("role " + change.getAddRole().getName());
            case DELETE_ROLE -> add("role " + change.getDeleteRole().getRole());
            case GRANT_PERMISSION -> {
                Permission granted = change.getGrantPermission().getPerm();
                add("role " + change.getGrantPermission().getName());
                add(granted.getPermType() + " ", granted.getKey(), granted.getRangeEnd());
            }
            case REVOKE_PERMISSION -> {
                add("role " + change.getRevokePermission().getRole());
                add(
                        "key ",
                        change.getRevokePermission().getKey(),
                        change.getRevokePermission().getRangeEnd());
            }
            case ENABLE, DISABLE, CHANGE_NOT_SET -> {
                // The name of the operation is sufficient.
            }
        }
    }

    private void add(String what, ByteString key, ByteString end) {
        if (isFull) {
            return;
        }
        if (end.isEmpty()) {
            add(what + text(key));
        } else if (end.size() == 1 && end.byteAt(0) == 0) {
            add(what + text(key) + " and all keys after it");
        } else {
            add(what + text(key) + " to " + text(end));
        }
    }

    /** A key may have a million bytes. */
    private static String text(ByteString key) {
        return key.size() <= MAX_CHARS
                ? key.toStringUtf8()
                : key.substring(0, MAX_CHARS).toStringUtf8() + "..";
    }

    /** Bounds a name that a client chose. */
    static String shorten(String name) {
        return name.length() <= MAX_CHARS ? name : name.substring(0, MAX_CHARS) + "..";
    }

    private void add(String object) {
        if (isFull) {
            return;
        }
        isFull = entries.size() == MAX_OBJECTS || chars > MAX_CHARS;
        String entry = isFull ? ".." : object.length() <= 3 * MAX_CHARS ? object : object.substring(0, MAX_CHARS);
        chars += entry.length();
        entries.add(entry);
    }
}
