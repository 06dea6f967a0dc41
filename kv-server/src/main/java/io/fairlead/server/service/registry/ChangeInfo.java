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

    private static final Interner<String> AUTHORS = new Interner<>();
    private static final String AT = " at ";

    /** Fills in what JSON omits. */
    public ChangeInfo {
        why = REGISTERED.equals(why) ? REGISTERED : Objects.requireNonNullElse(why, "");
        by = Objects.requireNonNullElse(by, "");
        by = AUTHORS.share(by, by.hashCode(), by.length());
    }

    /** A change by a client. {@code user} is empty if authentication is disabled. */
    static ChangeInfo of(long atMillis, String why, String user, String address) {
        return new ChangeInfo(atMillis, why, user.isEmpty() ? address : user + AT + address);
    }

    /** Whether the author is this user, with or without an address. */
    boolean isBy(String user) {
        String prefix = user + AT;
        return by.equals(user) || (by.startsWith(prefix) && by.indexOf(' ', prefix.length()) < 0);
    }
}
