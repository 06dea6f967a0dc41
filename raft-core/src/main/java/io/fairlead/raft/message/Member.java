package io.fairlead.raft.message;

/**
 * One member in the configuration of a group.
 *
 * @param id the member ID; not 0, and never reused for another member
 * @param address the address at which peers reach the member, in the transport's format
 * @param incarnation the random number chosen when the member's data directory was initialized, or 0 if it is not known
 *     yet. After its disk is wiped, a member has a different incarnation and is no longer the same member
 * @param priority the election priority: among equally suitable voters, a higher value is preferred as leader. With 0,
 *     the member's application never sees it lead. If no other voter can be elected, it replicates its log until one can
 *     take over
 */
public record Member(long id, String address, long incarnation, int priority) {
    /** The default election priority. */
    public static final int DEFAULT_PRIORITY = 1;

    /**
     * Creates a member and validates the ID and the priority.
     *
     * @param id the member ID; not 0
     * @param address the address in the transport's format, which is not validated
     * @param incarnation the incarnation, or 0 if it is not known yet
     * @param priority the election priority; not negative
     */
    public Member {
        if (id == 0) {
            throw new IllegalArgumentException("member id 0 is reserved; give every member a unique ID");
        }
        if (priority < 0) {
            throw new IllegalArgumentException(
                    "priority of member " + id + " is " + priority + ", must not be negative");
        }
    }

    /**
     * {@return a member with the default priority and an unknown incarnation}
     *
     * @param id the member ID; not 0
     * @param address the address at which peers reach the member, in the transport's format
     */
    public static Member of(long id, String address) {
        return new Member(id, address, 0, DEFAULT_PRIORITY);
    }
}
