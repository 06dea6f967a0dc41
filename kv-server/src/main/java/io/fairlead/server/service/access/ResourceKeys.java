package io.fairlead.server.service.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Translates a resource to the keys of its instances, documents, znodes or values. The records that accompany them, such
 * as loads and locks, need no permission of their own.
 *
 * @param consulKeyPrefix the value of {@code --consul-key-prefix}
 */
record ResourceKeys(String consulKeyPrefix) {
    List<KeyRange> of(Resource resource) {
        // Nothing after a prefix narrows the range.
        List<String> names = new ArrayList<>();
        boolean isPrefix = false;
        for (int i = 0; i < resource.names().size() && !isPrefix; i++) {
            String name = resource.names().get(i);
            isPrefix = name.endsWith(Resource.ANY);
            names.add(isPrefix ? name.substring(0, name.length() - 1) : name);
        }
        return switch (resource.type()) {
            case NAMESPACE, GROUP ->
                Stream.concat(
                                Stream.of(InstanceKey.below(names, isPrefix)),
                                DocumentScope.withHistory(names, isPrefix).stream())
                        .toList();
            case SERVICE -> List.of(InstanceKey.below(names, isPrefix));
            case NODE -> List.of(InstanceKey.ofNodes(names.get(0), isPrefix));
            case DOCUMENT -> DocumentScope.withHistory(names, isPrefix);
            case STORE -> List.of(stores(names, isPrefix));
            case ZNODE -> znodes(names.get(0), isPrefix);
            case CONSUL_KEY -> consulKeys(consulKeyPrefix + names.get(0));
        };
    }

    private static List<KeyRange> znodes(String path, boolean isPrefix) {
        return isPrefix || path.equals("/")
                ? List.of(KeyRange.ofPrefix(TreePaths.nodeKey(path)))
                : List.of(KeyRange.of(TreePaths.nodeKey(path)), KeyRange.ofPrefix(TreePaths.nodeKey(path + "/")));
    }

    /** Consul's keys never include the server's own. */
    private static List<KeyRange> consulKeys(String prefix) {
        String reserved = Limits.SYSTEM_PREFIX.toStringUtf8();
        if (prefix.startsWith(reserved)) {
            throw new IllegalArgumentException("keys that begin with " + reserved + " are reserved for the server");
        }
        KeyRange all = KeyRange.ofPrefix(prefix.getBytes(UTF_8));
        if (!reserved.startsWith(prefix)) {
            return List.of(all);
        }
        KeyRange system = KeyRange.ofPrefix(reserved.getBytes(UTF_8));
        byte[] first = prefix.isEmpty() ? new byte[1] : all.from(); // The key of a permission must not be empty.
        return Stream.of(
                        KeyRange.between(first, system.from()), KeyRange.between(requireNonNull(system.to()), all.to()))
                .filter(range -> !range.isEmpty())
                .toList();
    }

    private static KeyRange stores(List<String> names, boolean isPrefix) {
        String namespace = names.get(0).replace("%", "%25").replace("/", "%2F");
        String store = names.size() == 1 ? "" : "/" + names.get(1);
        return KeyRange.ofPrefix((SystemKeys.STORES + namespace + store + (isPrefix ? "" : "/")).getBytes(UTF_8));
    }
}
