package io.fairlead.server.common;

import java.util.Locale;
import java.util.regex.Pattern;

/** Compares what a user typed with the names that exist. */
public final class Spelling {
    private static final int MIN_STEM = 4;
    private static final Pattern PUNCTUATION = Pattern.compile("[\\p{Punct}\\s]");

    private Spelling() {}

    /**
     * Whether a text is probably meant as a name. For {@code namespace}, that is true of {@code Name_Space}, {@code
     * namspace}, {@code namespaceId} and {@code nsp}.
     */
    public static boolean resembles(String text, String name) {
        String typed = normalize(text);
        String wanted = normalize(name);
        if (wanted.length() < MIN_STEM || typed.length() < 3) {
            return typed.equals(wanted);
        }
        int typos = wanted.length() < 8 ? 1 : 2;
        return typed.startsWith(wanted)
                || abbreviates(typed, wanted)
                || (typed.length() <= wanted.length() + typos
                        // Short words differ by one letter without being related: meta and beta.
                        && (wanted.length() > MIN_STEM || typed.charAt(0) == wanted.charAt(0))
                        && editDistance(typed, wanted) <= typos);
    }

    private static String normalize(String name) {
        return PUNCTUATION.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /** An abbreviation has the first letter and some of the consonants, in their order. {@code app} is not {@code apply}. */
    private static boolean abbreviates(String typed, String wanted) {
        if (typed.length() < MIN_STEM && wanted.startsWith(typed)) {
            return false;
        }
        int position = typed.charAt(0) == wanted.charAt(0) ? 0 : -1;
        for (int i = 1; i < typed.length() && position >= 0; i++) {
            char next = typed.charAt(i);
            position = "aeiou".indexOf(next) >= 0 ? -1 : wanted.indexOf(next, position + 1);
        }
        return position >= 0;
    }

    /** The number of insertions, deletions, replacements and swaps of neighbors that turn one text into the other. */
    public static int editDistance(String one, String other) {
        // Only the last three rows of the table are needed.
        int[][] rows = new int[3][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            int[] row = rows[i % 3];
            int[] previous = rows[(i + 2) % 3];
            int[] beforePrevious = rows[(i + 1) % 3];
            for (int j = 0; j <= other.length(); j++) {
                int best = i + j;
                if (i > 0 && j > 0) {
                    int replaced = previous[j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                    best = Math.min(replaced, Math.min(previous[j], row[j - 1]) + 1);
                }
                if (i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1)) {
                    best = Math.min(best, beforePrevious[j - 2] + 1);
                }
                row[j] = best;
            }
        }
        return rows[one.length() % 3][other.length()];
    }
}
