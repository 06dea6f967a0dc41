package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.common.CommandException;
import java.util.Locale;
import java.util.stream.Stream;

/** The way in which documents and keys are copied. */
public enum Direction {
    FROM_PEER,
    TO_PEER,
    OFF;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Direction parse(String label) {
        return Stream.of(values())
                .filter(one -> one.label().equals(label))
                .findFirst()
                .orElseThrow(() -> CommandException.badArguments(
                        "invalid direction '" + label + "': use from-peer, to-peer or off"));
    }
}
