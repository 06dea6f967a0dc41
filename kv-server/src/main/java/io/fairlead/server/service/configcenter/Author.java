package io.fairlead.server.service.configcenter;

import static java.util.Objects.requireNonNull;

/**
 * The user, source address and comment of a change.
 *
 * @param user empty if authentication is disabled
 * @param address empty if the change did not come over the network
 * @param comment the reason for the change
 */
public record Author(String user, String address, String comment) {
    /** Checks the fields, which may be missing in JSON that another client wrote. */
    public Author {
        requireNonNull(user, "user");
        requireNonNull(address, "address");
        requireNonNull(comment, "comment");
    }

    /** Returns a copy with the given comment, unless this author already has one. */
    Author withDefaultComment(String defaultComment) {
        return comment.isEmpty() ? new Author(user, address, defaultComment) : this;
    }
}
