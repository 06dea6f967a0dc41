package io.fairlead.server.service.registry;

import java.util.Objects;

/**
 * The time, reason and author of an instance's last change.
 *
 * @param atMillis the time, in epoch milliseconds
 * @param why a short, human-readable reason
 * @param by the user, if known, and the client address
 */
public record ChangeInfo(long atMillis, String why, String by) {
    /** The reason of a registration. Most instances have it, and share this string. */
    static final String REGISTERED = "registered";

    /** Fills in what JSON omits. */
    public ChangeInfo {
        why = REGISTERED.equals(why) ? REGISTERED : Objects.requireNonNullElse(why, "");
        by = Objects.requireNonNullElse(by, "");
    }
}
