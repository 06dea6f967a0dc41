package io.fairlead.kv.tree;

import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.TreeException.Reason;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** ZooKeeper's access lists. Beside its schemes {@code world}, {@code digest} and {@code ip} there is {@code user}: one of the store's. */
public final class Acls {
    /** To read data and children. */
    public static final int READ = 1;

    static final int WRITE = 2;
    static final int CREATE = 4;
    static final int DELETE = 8;

    /** To change the list. */
    public static final int ADMIN = 16;

    /** Everybody may do everything. */
    public static final List<ZnodeAcl> OPEN =
            List.of(identity("world", "anyone").toBuilder().setPermissions(31).build());

    /** Whom no list keeps out. */
    public static final ZnodeAcl ROOT = identity("user", "root");

    private static final int MAX_ENTRIES = 100;

    private static final Pattern NETWORK =
            Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})(?:/([12]?\\d|3[0-2]))?");

    private Acls() {}

    /** Somebody. */
    public static ZnodeAcl identity(String scheme, String id) {
        return ZnodeAcl.newBuilder().setScheme(scheme).setId(id).build();
    }

    /** Whether somebody has one of some permissions on a node. */
    public static boolean allows(Znode node, int permissions, List<ZnodeAcl> identities) {
        return node.getAclCount() == 0
                || identities.contains(ROOT)
                || node.getAclList().stream()
                        .anyMatch(entry -> (entry.getPermissions() & permissions) != 0
                                && (entry.getScheme().equals("world")
                                        || identities.stream().anyMatch(who -> names(entry, who))));
    }

    private static boolean names(ZnodeAcl entry, ZnodeAcl who) {
        if (!entry.getScheme().equals(who.getScheme())) {
            return false;
        }
        if (!entry.getScheme().equals("ip")) {
            return entry.getId().equals(who.getId());
        }
        Matcher network = NETWORK.matcher(entry.getId());
        long range = address(network);
        long address = address(NETWORK.matcher(who.getId()));
        return range >= 0
                && address >= 0
                && (range ^ address) >> (network.group(5) == null ? 0 : 32 - Integer.parseInt(network.group(5))) == 0;
    }

    /** Negative if it is none. */
    private static long address(Matcher network) {
        long address = network.matches() ? 0 : -1;
        for (int i = 1; i <= 4 && address >= 0; i++) {
            int part = Integer.parseInt(network.group(i));
            address = part > 255 ? -1 : address << 8 | part;
        }
        return address;
    }

    /** A list as it is stored: {@code auth} stands for all that its writer has proved to be. */
    static List<ZnodeAcl> resolved(List<ZnodeAcl> given, List<ZnodeAcl> identities) {
        if (given.equals(OPEN)) {
            return List.of();
        }
        Reason.INVALID_ACL.unless(!given.isEmpty() && given.size() <= MAX_ENTRIES);
        Set<ZnodeAcl> resolved = new LinkedHashSet<>();
        for (ZnodeAcl entry : given) {
            List<ZnodeAcl> meant = entry.getScheme().equals("auth") ? proved(identities) : List.of(entry);
            Reason.INVALID_ACL.unless(!meant.isEmpty() && meant.stream().allMatch(Acls::isValid));
            meant.forEach(who -> resolved.add(
                    who.toBuilder().setPermissions(entry.getPermissions() & 31).build()));
        }
        return List.copyOf(resolved);
    }

    private static List<ZnodeAcl> proved(List<ZnodeAcl> identities) {
        return identities.stream().filter(who -> !who.getScheme().equals("ip")).toList();
    }

    private static boolean isValid(ZnodeAcl entry) {
        return switch (entry.getScheme()) {
            case "world" -> entry.getId().equals("anyone");
            case "digest" -> entry.getId().split(":", 0).length == 2;
            case "ip" -> address(NETWORK.matcher(entry.getId())) >= 0;
            case "user" -> !entry.getId().isEmpty();
            default -> false;
        };
    }
}
