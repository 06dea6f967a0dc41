package io.fairlead.server.service.access;

import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a grant applies to. A name that ends with {@code *} is a prefix. All names after a prefix are {@code *}, because
 * a grant must be a few ranges of keys.
 *
 * @param type the kind of resource
 * @param names the values of the type's {@linkplain ResourceType#fields fields}
 */
public record Resource(ResourceType type, List<String> names) {
    /** The last character of a prefix. */
    static final String ANY = "*";

    private static final int MAX_NAME_LENGTH = 4096;

    /**
     * Creates a resource from the fields of a request, in its canonical form.
     *
     * @param field returns the value of a field, or null if the request has none
     * @throws IllegalArgumentException naming the field that is wrong
     */
    public static Resource of(ResourceType type, Function<String, @Nullable String> field) {
        for (String unused : List.of("namespace", "group")) {
            if (!type.fields().contains(unused) && field.apply(unused) != null) {
                throw new IllegalArgumentException("'" + unused + "' does not apply to the type " + type.label());
            }
        }
        List<String> names = new ArrayList<>();
        boolean isAfterPrefix = false;
        for (String name : type.fields()) {
            String given = field.apply(name);
            String value = given == null ? defaultOf(name, isAfterPrefix) : given;
            validate(name, value, isAfterPrefix);
            isAfterPrefix = value.endsWith(ANY);
            names.add(name.equals("name") ? canonicalName(type, value) : value);
        }
        return new Resource(type, List.copyOf(names));
    }

    private static String defaultOf(String field, boolean isAfterPrefix) {
        return switch (field) {
            case "namespace" -> InstanceKey.DEFAULT_NAMESPACE;
            case "group" -> isAfterPrefix ? ANY : InstanceKey.DEFAULT_GROUP;
            default -> "";
        };
    }

    private static void validate(String field, String value, boolean isAfterPrefix) {
        if (value.isBlank() || value.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "'" + field + "' must have from 1 to " + MAX_NAME_LENGTH + " characters; * stands for all");
        }
        int star = value.indexOf(ANY);
        if (star >= 0 && star < value.length() - 1) {
            throw new IllegalArgumentException("'" + field + "' may have * only as its last character");
        }
        if (isAfterPrefix && !value.equals(ANY)) {
            throw new IllegalArgumentException("'" + field + "' must be * if the namespace or group ends with *; "
                    + "otherwise add one grant for each namespace and group");
        }
    }

    private static String canonicalName(ResourceType type, String name) {
        return switch (type) {
            case SERVICE, NODE -> name.toLowerCase(Locale.ROOT);
            case ZNODE -> canonicalPath(name);
            case CONSUL_KEY -> {
                // Consul's clients remove a leading slash, too.
                String prefix = name.startsWith("/") ? name.substring(1) : name;
                yield prefix.endsWith(ANY) ? prefix : prefix + ANY;
            }
            case STORE -> name.replaceFirst("(?<=.)/$", "");
            case NAMESPACE, GROUP, DOCUMENT -> name;
        };
    }

    private static String canonicalPath(String name) {
        if (name.equals(ANY)) {
            return "/";
        }
        String path = name.length() > 1 && name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
        if (!TreePaths.isValid(path)) {
            throw new IllegalArgumentException("'name' must be the absolute path of a znode, such as /services/orders");
        }
        return path;
    }

    /** {@return the text that identifies the resource in a role, such as {@code service:prod/DEFAULT_GROUP/orders}} */
    public String id() {
        return type.label() + ":"
                + (names.size() == 1
                        ? names.get(0)
                        : names.stream()
                                .map(name -> name.replace("%", "%25").replace("/", "%2F"))
                                .collect(Collectors.joining("/")));
    }

    /** Returns the resource with an {@link #id}; empty if this release does not know its form. */
    static Optional<Resource> parse(String id) {
        for (ResourceType type : ResourceType.values()) {
            if (id.startsWith(type.label() + ":")) {
                String path = id.substring(type.label().length() + 1);
                List<String> names = type.fields().size() == 1
                        ? List.of(path)
                        : Arrays.stream(path.split("/", -1))
                                .map(name -> name.replace("%2F", "/").replace("%25", "%"))
                                .toList();
                return names.size() == type.fields().size() ? Optional.of(new Resource(type, names)) : Optional.empty();
            }
        }
        return Optional.empty();
    }
}
