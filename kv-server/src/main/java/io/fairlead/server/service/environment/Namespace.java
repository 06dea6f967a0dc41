package io.fairlead.server.service.environment;

/**
 * A namespace. It exists as soon as it has a document or a description.
 *
 * @param id the name that clients use
 * @param displayName the name to show in lists; the ID if none was given
 * @param description may be empty
 * @param documents the number of published documents that the caller may read
 * @param isDescribed whether it was created explicitly
 * @param isDeleted whether it was deleted, and neither described nor published to since
 */
public record Namespace(
        String id, String displayName, String description, long documents, boolean isDescribed, boolean isDeleted) {
    /** {@return a namespace without documents or description} */
    public static Namespace empty(String id) {
        return new Namespace(id, id, "", 0, false, false);
    }

    /** {@return whether it has more than the history that a deletion leaves} */
    public boolean exists() {
        return !isDeleted || documents > 0;
    }

    /** {@return an estimate of the heap that this namespace uses} */
    public long heapBytes() {
        return 256 + 2L * (id.length() + displayName.length() + description.length());
    }
}
