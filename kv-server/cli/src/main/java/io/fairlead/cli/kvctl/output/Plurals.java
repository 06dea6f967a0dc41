package io.fairlead.cli.kvctl.output;

import java.util.Locale;

/** Formats a count with its noun in the singular or plural. */
public final class Plurals {
    private Plurals() {}

    public static String formatKeyCount(long count) {
        return count == 1 ? "1 key" : String.format(Locale.ROOT, "%d keys", count);
    }
}
