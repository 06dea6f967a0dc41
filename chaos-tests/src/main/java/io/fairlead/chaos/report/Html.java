package io.fairlead.chaos.report;

/** Escapes text from runs and history files, so that it cannot inject markup into a report. */
final class Html {
    private Html() {}

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
