package io.fairlead.server.service.configcenter;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.algorithm.myers.MyersDiff;
import java.util.AbstractList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Produces the unified diff of two versions. Line endings are ignored. The search for a minimal diff takes quadratic
 * time, so past a fixed effort the result is a single hunk from the first changed line to the last.
 */
final class TextDiff implements DiffAlgorithmListener {
    private static final int CONTEXT_LINES = 3;
    private static final long MAX_COMPARED_CHARACTERS = 150_000_000;

    /** The cost of comparing two lines, apart from their characters. */
    private static final int CHARACTERS_PER_COMPARISON = 32;

    private long comparedCharacters;

    private static final class EffortExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** The lines of a text. Only their offsets are kept, because short strings take 25 times the memory of their text. */
    private static final class Lines extends AbstractList<String> {
        private final String text;
        private final int[] starts;

        Lines(String content) {
            String unified = content.replace("\r\n", "\n").replace('\r', '\n');
            text = unified.isEmpty() || unified.endsWith("\n") ? unified : unified + "\n";
            starts = IntStream.rangeClosed(0, text.length())
                    .filter(i -> i == 0 || text.charAt(i - 1) == '\n')
                    .toArray();
        }

        @Override
        public String get(int index) {
            return text.substring(starts[index], starts[index + 1] - 1);
        }

        @Override
        public int size() {
            return starts.length - 1;
        }
    }

    private TextDiff() {}

    static String of(DocumentId id, DocumentVersion from, DocumentVersion to) {
        return of(name(id, from), from.content(), name(id, to), to.content());
    }

    static String of(String fromName, String from, String toName, String to) {
        List<String> before = new Lines(from);
        List<String> after = new Lines(to);
        TextDiff effort = new TextDiff();
        try {
            List<String> lines = UnifiedDiffUtils.generateUnifiedDiff(
                    fromName,
                    toName,
                    before,
                    DiffUtils.diff(before, after, new MyersDiff<>(effort::areEqual), effort),
                    CONTEXT_LINES);
            return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
        } catch (EffortExceededException e) {
            ConfigLimits.DIFF_LINES.count();
            return before.equals(after) ? "" : "--- " + fromName + "\n+++ " + toName + "\n" + singleHunk(before, after);
        }
    }

    private static String singleHunk(List<String> before, List<String> after) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter
                && before.get(before.size() - 1 - tail).equals(after.get(after.size() - 1 - tail))) {
            tail++;
        }
        int start = Math.max(0, head - CONTEXT_LINES);
        int omitted = Math.max(0, tail - CONTEXT_LINES);
        StringBuilder hunk = new StringBuilder(
                "@@ -" + range(start, before.size() - omitted) + " +" + range(start, after.size() - omitted) + " @@\n");
        append(hunk, ' ', before.subList(start, head));
        append(hunk, '-', before.subList(head, before.size() - tail));
        append(hunk, '+', after.subList(head, after.size() - tail));
        append(hunk, ' ', before.subList(before.size() - tail, before.size() - omitted));
        return hunk.toString();
    }

    private static String range(int start, int end) {
        return (start == end ? start : start + 1) + "," + (end - start);
    }

    private static void append(StringBuilder hunk, char sign, List<String> lines) {
        lines.forEach(line -> hunk.append(sign).append(line).append('\n'));
    }

    private static String name(DocumentId id, DocumentVersion version) {
        return id.name() + "\tversion " + version.number();
    }

    private boolean areEqual(String one, String other) {
        comparedCharacters += CHARACTERS_PER_COMPARISON + one.length() + other.length();
        if (comparedCharacters > MAX_COMPARED_CHARACTERS) {
            throw new EffortExceededException();
        }
        return one.equals(other);
    }

    @Override
    public void diffStep(int changedLines, int max) {
        if (changedLines > ConfigLimits.DIFF_LINES.max()) {
            throw new EffortExceededException();
        }
    }

    @Override
    public void diffStart() {
        // Only the steps cost effort.
    }

    @Override
    public void diffEnd() {
        // Only the steps cost effort.
    }
}
