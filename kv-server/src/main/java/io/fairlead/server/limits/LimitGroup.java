package io.fairlead.server.limits;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;

/** One table of the manual's page of limits. A class declares a group and its limits as constants. */
public final class LimitGroup {
    private static final long NOT_FIXED = -1;

    private final String title;
    private final List<Limit> limits = new CopyOnWriteArrayList<>();

    /** Creates an empty group; {@code title} is its heading in the manual. */
    public LimitGroup(String title) {
        this.title = title;
    }

    /** The heading in the manual. */
    public String title() {
        return title;
    }

    /** The limits, in the order of their declaration. */
    public List<Limit> limits() {
        return List.copyOf(limits);
    }

    /** Declares a size above which a request is rejected. */
    public Limit bytes(String name, String description, long max) {
        return bytes(name, description, max, "");
    }

    /** Declares a size; {@code remark} says what happens above it. */
    public Limit bytes(String name, String description, long max, String remark) {
        return add(new Limit(name, description, max, formatBytes(max), remark));
    }

    /** Declares a number above which a request is rejected. {@code unit} may be empty. */
    public Limit number(String name, String description, long max, String unit) {
        return number(name, description, max, unit, "");
    }

    /** Declares a number; {@code remark} says what happens above it. */
    public Limit number(String name, String description, long max, String unit, String remark) {
        String text = String.format(Locale.ROOT, "%,d %s", max, unit).strip();
        return add(new Limit(name, description, max, text, remark));
    }

    /** Declares a limit whose value depends on a flag, the heap or stored settings, as {@code rule} explains. */
    public Limit variable(String name, String description, String rule, String remark) {
        return add(new Limit(name, description, NOT_FIXED, rule, remark));
    }

    private Limit add(Limit limit) {
        limits.add(limit);
        return limit;
    }

    /** Formats a size in MiB or KiB if that is exact, otherwise in bytes. */
    public static String formatBytes(long bytes) {
        if (bytes > 0 && bytes % (1 << 20) == 0) {
            return String.format(Locale.ROOT, "%,d MiB", bytes >> 20);
        }
        return bytes > 0 && bytes % (1 << 10) == 0
                ? String.format(Locale.ROOT, "%,d KiB", bytes >> 10)
                : String.format(Locale.ROOT, "%,d bytes", bytes);
    }
}
