package io.fairlead.server.api.http;

import java.util.Locale;

/** A plain-text report of an import, with one line per new or changed item. <b>Threads:</b> one at a time. */
public final class ImportReport {
    private final StringBuilder lines = new StringBuilder();
    private int added;
    private int changed;
    private int unchanged;

    /** Creates an empty report. */
    public ImportReport() {}

    /** Records an imported item. */
    public void add(String name, boolean exists, boolean isUnchanged) {
        if (isUnchanged) {
            unchanged++;
            return;
        }
        if (exists) {
            changed++;
        } else {
            added++;
        }
        addLine(exists ? "changed" : "new", name);
    }

    /** Adds a line that does not count toward the totals. */
    public void addLine(String label, String text) {
        lines.append(String.format(Locale.ROOT, "%-9s", label))
                .append(text.replaceAll("\\p{Cc}", "?"))
                .append('\n');
    }

    /** Returns the report with totals, and states whether the import was applied. */
    public WebResponse toResponse(boolean isApplied) {
        return WebResponse.text(
                200,
                lines.toString() + added + " new, " + changed + " changed, " + unchanged + " unchanged. "
                        + (isApplied ? "Imported.\n" : "Nothing was written (dry run). Add ?apply to import.\n"));
    }
}
