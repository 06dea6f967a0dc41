package io.fairlead.cli.kvctl.bridge;

import java.util.Locale;
import java.util.Objects;

/** One line of a bridge's status. */
public record Finding(Kind kind, String subject, String detail) {
    /** All kinds but the last are reasons to keep the peer running. */
    public enum Kind {
        /** A read or a write has failed. */
        ERROR,
        /** Data was written on the side that receives the copies. */
        CONFLICT,
        /** A service still registers at the peer. */
        REGISTERED,
        /** The peer has something that the bridge does not carry over. */
        NOT_COPIED,
        /** The sides are not yet in step. */
        DIFFERS,
        NOTE;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public static Finding error(String subject, RuntimeException failure) {
        // Further lines are kvctl's hints, which name the options of the cluster even if the peer has failed.
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        return new Finding(Kind.ERROR, subject, message.split("\n  (?=[a-z])", 2)[0]);
    }

    public boolean needsPeer() {
        return kind != Kind.NOTE;
    }
}
