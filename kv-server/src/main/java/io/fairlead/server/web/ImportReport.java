package io.fairlead.server.web;

/** What an import changes, a line for each thing, for people at a terminal. <b>Threads:</b> one at a time. */
public final class ImportReport {
    private final StringBuilder lines = new StringBuilder();
    private int added;
    private int changed;
    private int same;

    /** One about nothing yet. */
    public ImportReport() {}

    /** Notes a thing that is imported. */
    public void add(String name, boolean isThere, boolean isSame) {
        if (isSame) {
            same++;
            return;
        }
        if (isThere) {
            changed++;
        } else {
            added++;
        }
        lines.append(isThere ? "changed  " : "new      ")
                .append(name.replaceAll("\\p{Cc}", "?"))
                .append('\n');
    }

    /** All of it, and whether it was done. */
    public WebAnswer answer(boolean isApplied) {
        return WebAnswer.text(
                200,
                lines.toString() + added + " new, " + changed + " changed, " + same + " the same. "
                        + (isApplied ? "Imported.\n" : "Nothing was written: ?apply imports it.\n"));
    }
}
