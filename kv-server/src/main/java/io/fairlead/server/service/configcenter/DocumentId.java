package io.fairlead.server.service.configcenter;

/**
 * Identifies a document. Names may contain any character.
 *
 * @param namespace isolates environments or tenants
 * @param group the group within the namespace
 * @param name the name within the group
 */
public record DocumentId(String namespace, String group, String name) {
    /** The namespace used when a request names none. */
    public static final String DEFAULT_NAMESPACE = "public";

    /** The group used when a request names none. */
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /** Checks the length of each name. */
    public DocumentId {
        check("namespace", namespace);
        check("group", group);
        check("document", name);
    }

    private static void check(String what, String name) {
        if (name.isEmpty() || ConfigLimits.NAME.isExceededBy(name.length())) {
            throw ConfigException.invalid("the " + what + " name must have from 1 to " + ConfigLimits.NAME.max()
                    + " characters, not " + name.length());
        }
    }
}
