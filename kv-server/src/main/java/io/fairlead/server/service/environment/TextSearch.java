package io.fairlead.server.service.environment;

import io.fairlead.server.service.configcenter.Document;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Finds documents by their text and details.
 *
 * @param text must occur in a line of the content, of a gray release or of the description, in any case; may be empty
 * @param tags a document must have all of them
 */
public record TextSearch(String text, List<String> tags) {
    private static final int MAX_LINES = 10;
    private static final int MAX_EXCERPT_CHARACTERS = 400;

    /** Checks the length of the text, on which the effort depends. */
    public TextSearch {
        checkLength(text);
        text = text.toLowerCase(Locale.ROOT);
    }

    /** Rejects a text that is too long to search for. */
    public static void checkLength(String text) {
        ArchiveLimits.SEARCH_TEXT.check(text.length());
    }

    /**
     * A line that has the text.
     *
     * @param number starts at 1
     * @param excerpt the line, or the part of a long one around the text
     * @param isGray whether it is in the gray release
     */
    public record Line(int number, String excerpt, boolean isGray) {}

    /**
     * A document that was found.
     *
     * @param document the document
     * @param lines the first lines that have the text
     * @param lineCount the number of all such lines
     */
    public record Match(DocumentSummary document, List<Line> lines, int lineCount) {
        /** {@return an estimate of the heap that this match uses} */
        public long heapBytes() {
            return document.heapBytes()
                    + lines.stream()
                            .mapToLong(line -> 80 + 2L * line.excerpt.length())
                            .sum();
        }
    }

    /** Searches a published document. Slow for large content. */
    public Optional<Match> match(DocumentSnapshot snapshot) {
        Document document = snapshot.requireDocument();
        DocumentDetails details = document.current().details();
        if (!details.tags().containsAll(tags)) {
            return Optional.empty();
        }
        List<Line> lines = new ArrayList<>();
        int count = find(document.current(), false, lines)
                + document.grayRelease().map(gray -> find(gray, true, lines)).orElse(0);
        return count > 0
                        || details.get(DocumentDetails.DESCRIPTION)
                                .toLowerCase(Locale.ROOT)
                                .contains(text)
                ? Optional.of(new Match(DocumentSummary.of(snapshot), lines, count))
                : Optional.empty();
    }

    private int find(DocumentVersion version, boolean isGray, List<Line> found) {
        int count = 0;
        Iterator<String> lines = version.content().lines().iterator();
        for (int number = 1; !text.isEmpty() && lines.hasNext(); number++) {
            String line = lines.next();
            int at = line.toLowerCase(Locale.ROOT).indexOf(text);
            if (at >= 0) {
                count++;
                if (found.size() < MAX_LINES) {
                    found.add(new Line(number, excerpt(line, at), isGray));
                }
            }
        }
        return count;
    }

    private static String excerpt(String line, int at) {
        int start = Math.max(0, Math.min(at - MAX_EXCERPT_CHARACTERS / 4, line.length() - MAX_EXCERPT_CHARACTERS));
        int end = Math.min(line.length(), start + MAX_EXCERPT_CHARACTERS);
        // Half of a surrogate pair cannot be encoded.
        start += Character.isLowSurrogate(line.charAt(start)) ? 1 : 0;
        end -= end > start && Character.isHighSurrogate(line.charAt(end - 1)) ? 1 : 0;
        return line.substring(start, end);
    }
}
