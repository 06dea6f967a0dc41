package io.fairlead.server.service.configcenter;

import com.github.difflib.algorithm.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A three-way merge by lines. Unlike in Git, changes to adjacent lines do not conflict: each line is usually one setting.
 *
 * @param text the merged text, with Git's markers around each conflict
 * @param conflicts the number of conflicts
 */
record TextMerge(String text, int conflicts) {
    private static final Pattern MARKER = Pattern.compile("(?m)^(?:<{7} yours|>{7} version \\d+)$");

    /** Replaces the lines of the base from {@code start} to before {@code end}. */
    private record Edit(boolean isMine, int start, int end, List<String> lines) {
        /** An insertion next to a removed or rewritten block may belong to that block. */
        boolean overlaps(Edit later) {
            return later.start < end
                    || (later.start == end
                            && (start == end || later.start == later.end)
                            && changesLength()
                            && later.changesLength());
        }

        private boolean changesLength() {
            return lines.size() != end - start;
        }
    }

    static boolean hasMarkers(String text) {
        return MARKER.matcher(text).find();
    }

    /** Merges two texts. If {@code base} is null, it is unknown who changed what, so every difference is a conflict. */
    static TextMerge of(@Nullable String base, String mine, String theirs, long theirVersion) {
        if (theirs.equals(base) || theirs.equals(mine)) {
            return new TextMerge(mine, 0);
        }
        if (mine.equals(base)) {
            return new TextMerge(theirs, 0);
        }
        String ancestor = base == null ? theirs : base;
        List<String> original = TextDiff.lines(ancestor);
        List<Edit> edits = edits(true, original, TextDiff.lines(mine));
        edits.addAll(edits(false, original, TextDiff.lines(theirs)));
        edits.sort(Comparator.comparingInt(Edit::start).thenComparingInt(Edit::end));
        StringBuilder merged = new StringBuilder();
        int conflicts = 0;
        int position = 0;
        for (int next = 0; next < edits.size(); ) {
            int first = next;
            Edit furthest = edits.get(next++);
            int start = furthest.start;
            for (; next < edits.size() && furthest.overlaps(edits.get(next)); next++) {
                furthest = edits.get(next).end >= furthest.end ? edits.get(next) : furthest;
            }
            List<Edit> group = edits.subList(first, next);
            append(merged, original.subList(position, start));
            position = furthest.end;
            String left = apply(true, group, original, position);
            String right = apply(false, group, original, position);
            if (left.equals(right) || (group.size() == 1 && base != null)) {
                merged.append(furthest.isMine ? left : right);
            } else {
                conflicts++;
                merged.append(
                        "<<<<<<< yours\n" + left + "=======\n" + right + ">>>>>>> version " + theirVersion + "\n");
            }
        }
        append(merged, original.subList(position, original.size()));
        if (!merged.isEmpty() && !mergeStyle(text -> text.endsWith("\n"), ancestor, mine, theirs)) {
            merged.setLength(merged.length() - 1);
        }
        boolean hasCrlf = mergeStyle(text -> text.contains("\r\n"), ancestor, mine, theirs);
        return new TextMerge(hasCrlf ? merged.toString().replace("\n", "\r\n") : merged.toString(), conflicts);
    }

    private static boolean mergeStyle(Predicate<String> style, String base, String mine, String theirs) {
        return style.test(style.test(mine) == style.test(base) ? theirs : mine);
    }

    private static List<Edit> edits(boolean isMine, List<String> base, List<String> changed) {
        List<Edit> edits = new ArrayList<>();
        for (Change change : TextDiff.changes(base, changed)) {
            List<String> lines = changed.subList(change.startRevised, change.endRevised);
            int start = change.startOriginal;
            // A block of changed values is split, so that both sides may have changed one of them in the same way.
            int done = 0;
            while (done < Math.min(lines.size(), change.endOriginal - start)
                    && edits.size() < ConfigLimits.DIFF_LINES.max()
                    && keyOf(lines.get(done)).equals(keyOf(base.get(start + done)))) {
                edits.add(new Edit(isMine, start + done, start + done + 1, lines.subList(done, done + 1)));
                done++;
            }
            if (done < Math.max(lines.size(), change.endOriginal - start)) {
                edits.add(new Edit(isMine, start + done, change.endOriginal, lines.subList(done, lines.size())));
            }
        }
        return edits;
    }

    private static String keyOf(String line) {
        return line.split("[:=]", 2)[0];
    }

    /** Returns one side's text for the lines that a group of edits covers. */
    private static String apply(boolean isMine, List<Edit> group, List<String> base, int end) {
        StringBuilder text = new StringBuilder();
        int position = group.get(0).start;
        for (Edit edit : group) {
            if (edit.isMine == isMine) {
                append(text, base.subList(position, edit.start));
                append(text, edit.lines);
                position = edit.end;
            }
        }
        append(text, base.subList(position, end));
        return text.toString();
    }

    private static void append(StringBuilder text, List<String> lines) {
        lines.forEach(line -> text.append(line).append('\n'));
    }
}
