package io.fairlead.server.service.configcenter;

import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.Change;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.algorithm.myers.MyersDiff;
import com.github.difflib.patch.DeltaType;
import com.github.difflib.patch.Patch;
import java.util.AbstractList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Produces the unified diff of two versions. Line endings are ignored. The search for a minimal diff takes quadratic
 * time, so past a fixed effort the result is a single hunk from the first changed line to the last.
 */
public final class TextDiff implements DiffAlgorithmListener {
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

    /** Returns the unified diff of two texts; empty if no line differs. */
    public static String of(String fromName, String from, String toName, String to) {
        return format(fromName, from, toName, to, UnaryOperator.identity());
    }

    /** Returns the unified diff without secrets. They are compared first, so a changed secret is a changed line. */
    public static String masked(String fromName, String from, String toName, String to) {
        return format(fromName, from, toName, to, SecretMask::apply);
    }

    private static String format(String fromName, String from, String toName, String to, UnaryOperator<String> mask) {
        List<Change> changes = changes(lines(from), lines(to));
        if (changes.isEmpty()) {
            return "";
        }
        List<String> before = lines(mask.apply(from));
        List<String> after = markHiddenChanges(before, lines(mask.apply(to)), lines(from), lines(to), changes);
        // The library copies each line, which takes too much memory for a rewritten document.
        return changes.size() == 1
                ? "--- " + fromName + "\n+++ " + toName + "\n" + singleHunk(before, after, changes.get(0))
                : String.join(
                                "\n",
                                UnifiedDiffUtils.generateUnifiedDiff(
                                        fromName,
                                        toName,
                                        before,
                                        Patch.generate(before, after, changes),
                                        CONTEXT_LINES))
                        + "\n";
    }

    /** Returns {@code after} with a note on each line whose masked text differs from that of the lines that it replaces. */
    private static List<String> markHiddenChanges(
            List<String> before,
            List<String> after,
            List<String> clearBefore,
            List<String> clearAfter,
            List<Change> changes) {
        BitSet marked = new BitSet();
        for (Change change : changes) {
            Set<List<String>> replaced = new HashSet<>();
            for (int i = change.startOriginal; i < change.endOriginal; i++) {
                if (SecretMask.isMasked(before.get(i))) {
                    replaced.add(SecretMask.hiddenParts(clearBefore.get(i), before.get(i)));
                }
            }
            for (int i = change.startRevised; i < change.endRevised; i++) {
                marked.set(
                        i,
                        !replaced.isEmpty()
                                && SecretMask.isMasked(after.get(i))
                                && !replaced.contains(SecretMask.hiddenParts(clearAfter.get(i), after.get(i))));
            }
        }
        return new AbstractList<>() {
            @Override
            public String get(int index) {
                return after.get(index) + (marked.get(index) ? " (masked value changed)" : "");
            }

            @Override
            public int size() {
                return after.size();
            }
        };
    }

    static List<String> lines(String text) {
        return new Lines(text);
    }

    /** Returns the blocks of lines that differ, in any order. */
    static List<Change> changes(List<String> before, List<String> after) {
        TextDiff effort = new TextDiff();
        try {
            return new MyersDiff<String>(effort::areEqual).computeDiff(before, after, effort);
        } catch (EffortExceededException e) {
            ConfigLimits.DIFF_LINES.count();
            return before.equals(after) ? List.of() : List.of(singleChange(before, after));
        }
    }

    private static Change singleChange(List<String> before, List<String> after) {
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
        return new Change(DeltaType.CHANGE, head, before.size() - tail, head, after.size() - tail);
    }

    private static String singleHunk(List<String> before, List<String> after, Change change) {
        int head = change.startOriginal;
        int tail = before.size() - change.endOriginal;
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
