package io.fairlead.chaos.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Renders, reads and updates the table of injected bugs in {@code mutants/README.md}. */
final class MutantTable {
    private static final Path FILE = Path.of("src/test/resources/mutants/README.md");
    private static final String BEGIN = "<!-- mutants: written by Survey -->\n";
    private static final String END = "<!-- end of mutants -->\n";

    private MutantTable() {}

    /** Renders the expected Markdown table. */
    static String renderMarkdown(List<Bug> bugs, Map<String, Detection> findings) {
        StringBuilder text = new StringBuilder("| Bug | Violates | Seeds needed | Detected by |\n|---|---|---|---|\n");
        for (Bug bug : bugs) {
            Detection finding = findings.get(bug.id());
            text.append("| ")
                    .append(bug.description())
                    .append(" (`")
                    .append(bug.id())
                    .append("`) | ")
                    .append(bug.violatedRules())
                    .append(" | ")
                    .append(finding == null ? "not found" : finding.runs())
                    .append(bug.profile().map(profile -> " " + profile).orElse(""))
                    .append(" | ")
                    .append(finding == null ? "" : finding.detectedBy())
                    .append(" |\n");
        }
        return text.toString();
    }

    /** Reads the table that the documentation currently contains. */
    static String readTableFromDocs() {
        String text = readDocument();
        return text.substring(text.indexOf(BEGIN) + BEGIN.length(), text.indexOf(END));
    }

    static void writeTableToDocs(List<Bug> bugs, Map<String, Detection> findings) {
        String text = readDocument();
        String before = text.substring(0, text.indexOf(BEGIN) + BEGIN.length());
        String after = text.substring(text.indexOf(END));
        try {
            Files.writeString(FILE, before + renderMarkdown(bugs, findings) + after);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String readDocument() {
        try {
            return Files.readString(FILE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
