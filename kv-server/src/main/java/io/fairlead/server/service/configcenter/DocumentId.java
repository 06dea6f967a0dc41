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
        checkName("namespace", namespace);
        checkName("group", group);
        checkName("document", name);
    }

    /** {@return group and name, for messages} */
    public String path() {
        return group + "/" + name;
    }

    /** {@return an estimate of the heap that this ID uses} */
    public long heapBytes() {
        return 160 + 2L * (namespace.length() + group.length() + name.length());
    }

    /** Checks the length of the name of a namespace, group or document. */
    public static void checkName(String what, String name) {
        if (name.isEmpty() || ConfigLimits.NAME.isExceededBy(name.length())) {
            throw ConfigException.invalid("the " + what + " name must have from 1 to " + ConfigLimits.NAME.max()
                    + " characters, not " + name.length());
        }
    }
}
