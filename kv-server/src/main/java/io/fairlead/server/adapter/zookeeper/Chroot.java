package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The znode below which clients find the services of one scope: {@code /fairlead/ns/NAMESPACE[/group/GROUP]}. Names are
 * percent-encoded where a path cannot hold them. A scope can have several chroots, such as one that names the default group.
 *
 * @param path empty for the root of the tree
 */
record Chroot(String path, RegistryScope scope) {
    static final Chroot ROOT = new Chroot("", RegistryScope.DEFAULT);

    static final String TOP = "/fairlead";
    static final String NAMESPACES = TOP + "/ns";
    static final String GROUPS = "/group";

    /**
     * Has a marker for each chroot that clients have used. Only those are synchronized with the registry, so that other
     * scopes take no memory in the tree. A marker gets data when the leader has created the chroot's instances.
     */
    static final String MARKERS = TOP + "/chroots";

    private static final Pattern FORM = Pattern.compile(NAMESPACES + "/([^/]+)(?:" + GROUPS + "/([^/]+))?");

    /** The chroot that a path is in; {@link #ROOT} if it names no valid scope. */
    static Chroot of(String path) {
        Matcher form = path.startsWith(NAMESPACES) ? FORM.matcher(path) : null;
        if (form == null || !form.lookingAt() || !TreePaths.isValid(form.group())) {
            return ROOT;
        }
        try {
            String group = form.group(2) == null ? InstanceKey.DEFAULT_GROUP : decode(form.group(2));
            return new Chroot(form.group(), RegistryScope.parse(decode(form.group(1)), group));
        } catch (IllegalArgumentException e) {
            return ROOT;
        }
    }

    private static String decode(String name) {
        return URLDecoder.decode(name.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** The chroot of which a path is the {@link #marker}; {@link #ROOT} if there is none. */
    static Chroot ofMarker(String path) {
        if (!path.startsWith(MARKERS)) {
            return ROOT;
        }
        Chroot chroot = of(NAMESPACES
                + path.substring(MARKERS.length()).replace("%2F", "/").replace("%25", "%"));
        return !chroot.isRoot() && chroot.marker().equals(path) ? chroot : ROOT;
    }

    String marker() {
        return MARKERS + "/"
                + path.substring(NAMESPACES.length() + 1).replace("%", "%25").replace("/", "%2F");
    }

    boolean isRoot() {
        return path.isEmpty();
    }

    /** A path at or below this chroot, as its clients spell it. */
    String relative(String absolute) {
        return !isRoot() && absolute.equals(path) ? "/" : absolute.substring(path.length());
    }
}
