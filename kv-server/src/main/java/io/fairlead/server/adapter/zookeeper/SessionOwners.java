package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.zookeeper.SessionTracker.Session;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.replica.Replica;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a session may continue: all of its owners must still be valid, and each of its ephemeral nodes must
 * be writable by one of them or by anonymous callers. It needs no credentials, because a client that resumes a session
 * sends those only afterwards.
 *
 * <p><b>Threads:</b> the adapter's event loop.
 */
record SessionOwners(Replica replica, TreeCache treeCache, ServiceTree services) {
    Accounts accounts() {
        return replica.accounts();
    }

    /** Changes whenever a permission may have changed; 0 while authentication is disabled. */
    long authRevision() {
        Accounts accounts = accounts();
        return accounts.isEnabled() ? accounts.state().getRevision() : 0;
    }

    /** Visiting the ephemeral nodes can be left out if no permission has changed since the last time. */
    boolean mayContinue(Session session, boolean checksNodes) {
        Accounts accounts = accounts();
        if (!accounts.isEnabled()) {
            return true;
        }
        List<ZnodeRights> owners = new ArrayList<>();
        for (Login login : session.owners()) {
            Rights rights = login.rights(replica, accounts);
            if (rights == null) {
                return false;
            }
            owners.add(new ZnodeRights(rights, services));
        }
        if (!checksNodes) {
            return true;
        }
        Rights anonymous = accounts.permissionsOf(Protocol.ZOOKEEPER.anonymousUser());
        if (anonymous != null && anonymous.isAnonymous()) {
            owners.add(new ZnodeRights(anonymous, services));
        }
        DataTree tree = treeCache.tree();
        return tree.ephemerals(session.id(), "").stream()
                // A session from before authentication or the upgrade gets its owner when the client authenticates.
                .filter(path -> !session.owners().isEmpty()
                        || !tree.get(path).getWriter().isEmpty())
                .allMatch(path -> owners.stream().anyMatch(owner -> owner.mayWrite(path)));
    }
}
