package io.fairlead.kv.tree;

import io.fairlead.kv.Feature;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.TreeException.Reason;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * ZooKeeper's access control lists, with its schemes {@code world}, {@code digest}, {@code ip}, {@code sasl} and
 * {@code x509}. The scheme {@code user} names a user of the store.
 */
public final class Acls {
    /** The permission to read a node's data and list its children. */
    public static final int READ = 1;

    static final int WRITE = 2;
    static final int CREATE = 4;
    static final int DELETE = 8;

    /** The permission to change a node's ACL. */
    public static final int ADMIN = 16;

    /** The ACL that grants all permissions to every client. */
    public static final List<ZnodeAcl> OPEN = List.of(
            newIdentity("world", "anyone").toBuilder().setPermissions(31).build());

    /** The superuser identity, which bypasses all ACLs. */
    public static final ZnodeAcl ROOT = newIdentity("user", "root");

    private static final int MAX_ENTRIES = 100;

    /** Matches a valid SASL identity: a plain name or a Kerberos principal. */
    private static final Pattern SASL_ID = Pattern.compile("[^@]*|[^/@]*(/[^/@]*)?@[^/@]*");

    private Acls() {}

    /** Creates a client identity, which is an ACL entry without permissions. */
    public static ZnodeAcl newIdentity(String scheme, String id) {
        return ZnodeAcl.newBuilder().setScheme(scheme).setId(id).build();
    }

    /** Returns whether a node's ACL grants at least one of the permissions to any of the identities. */
    public static boolean allows(Znode node, int permissions, List<ZnodeAcl> identities) {
        return node.getAclCount() == 0
                || identities.contains(ROOT)
                || node.getAclList().stream()
                        .anyMatch(entry -> (entry.getPermissions() & permissions) != 0
                                && (entry.getScheme().equals("world")
                                        || identities.stream().anyMatch(identity -> matchesIdentity(entry, identity))));
    }

    private static boolean matchesIdentity(ZnodeAcl entry, ZnodeAcl identity) {
        if (!entry.getScheme().equals(identity.getScheme())) {
            return false;
        }
        if (!entry.getScheme().equals("ip")) {
            return entry.getId().equals(identity.getId());
        }
        IpRange range = IpRange.parse(entry.getId());
        IpRange client = IpRange.parse(identity.getId());
        return range != null && client != null && range.contains(client);
    }

    /** Returns whether an ACL entry or identity requires {@link Feature#ZOOKEEPER_SECURITY}. */
    static boolean needsSecurityFeature(ZnodeAcl entry) {
        return switch (entry.getScheme()) {
            case "sasl", "x509" -> true;
            case "ip" -> IpRange.isV6(entry.getId());
            default -> false;
        };
    }

    /**
     * Validates an ACL and returns its stored form. An {@code auth} entry expands to the writer's authenticated
     * identities.
     */
    static List<ZnodeAcl> validateAndExpand(List<ZnodeAcl> requested, List<ZnodeAcl> identities) {
        if (requested.equals(OPEN)) {
            return List.of();
        }
        Reason.INVALID_ACL.throwUnless(!requested.isEmpty() && requested.size() <= MAX_ENTRIES);
        Set<ZnodeAcl> resolved = new LinkedHashSet<>();
        for (ZnodeAcl entry : requested) {
            List<ZnodeAcl> expanded =
                    entry.getScheme().equals("auth") ? authenticatedIdentities(identities) : List.of(entry);
            Reason.INVALID_ACL.throwUnless(
                    !expanded.isEmpty() && expanded.stream().allMatch(Acls::isValid));
            expanded.forEach(identity -> resolved.add(identity.toBuilder()
                    .setPermissions(entry.getPermissions() & 31)
                    .build()));
        }
        return List.copyOf(resolved);
    }

    private static List<ZnodeAcl> authenticatedIdentities(List<ZnodeAcl> identities) {
        return identities.stream()
                .filter(identity -> !identity.getScheme().equals("ip"))
                .toList();
    }

    /**
     * Whether an entry can be stored. The server checks the name in an {@code x509} entry before it proposes it,
     * because the result may depend on the JDK.
     */
    public static boolean isValid(ZnodeAcl entry) {
        return switch (entry.getScheme()) {
            case "world" -> entry.getId().equals("anyone");
            case "digest" -> entry.getId().split(":", 0).length == 2;
            case "ip" -> IpRange.parse(entry.getId()) != null;
            case "sasl" -> SASL_ID.matcher(entry.getId()).matches();
            case "x509" -> true;
            case "user" -> !entry.getId().isEmpty();
            default -> false;
        };
    }
}
