package io.fairlead.client;

/**
 * The full name of a service or document.
 *
 * @param namespace the namespace, such as {@code public}
 * @param group the group, such as {@code DEFAULT_GROUP}
 * @param name the name within the group; not case-sensitive for a service
 */
public record Name(String namespace, String group, String name) {
    /** Rejects blank parts with an {@link IllegalArgumentException}. */
    public Name {
        Checks.notBlank("namespace", namespace);
        Checks.notBlank("group", group);
        Checks.notBlank("name", name);
    }

    @Override
    public String toString() {
        return "'" + name + "' in namespace '" + namespace + "' and group '" + group + "'";
    }
}
