package io.fairlead.raft.spi;

/**
 * Describes log corruption: part of the log is unreadable, and this member may have acknowledged the entries in it. The
 * entries before {@code firstIndex} are intact. A member with a corrupt log must not vote, campaign or acknowledge
 * entries until its log again contains everything that it may have acknowledged.
 *
 * @param file the path of the file, in the format of {@link Disk}
 * @param offset the offset of the first corrupt byte in the file
 * @param firstIndex the index of the first lost entry; {@link LogStore.Recovered#last} shows how far the log has been
 *     resynchronized since
 * @param lastIndex the last index that, according to the remaining data, may have been acknowledged; {@code firstIndex
 *     - 1} if the data shows no such entry
 * @param openEnded whether the unreadable bytes may have contained even later entries
 * @param hardStateInDoubt whether the unreadable bytes may have contained a later term or vote than
 *     {@link LogStore.Recovered#hardState}; if so, the member may have voted in any term whose end it has not seen
 * @param description a message for the operator that names the file, the offset and the index
 */
public record Damage(
        String file,
        long offset,
        long firstIndex,
        long lastIndex,
        boolean openEnded,
        boolean hardStateInDoubt,
        String description) {

    @Override
    public String toString() {
        return description;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #description()}.
     */
    @Deprecated
    public String what() {
        return description;
    }
}
