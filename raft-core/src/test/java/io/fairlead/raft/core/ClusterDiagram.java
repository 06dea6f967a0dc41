package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the text diagram that describes the initial state of a {@link ScriptedCluster}. Each line is one member, in
 * the form {@code ID OPTIONS: TERMS}. The terms are those of its log entries, with a bar after the last committed one.
 * The options are:
 *
 * <ul>
 *   <li>{@code term=}, {@code vote=}, {@code priority=} and {@code learner}.
 *   <li>{@code outside}: the member is not in the configuration.
 *   <li>{@code lease}: the group uses leader leases.
 *   <li>{@code unproven}: the member started with an empty disk.
 *   <li>{@code doubt}: the member may have lost a vote.
 *   <li>{@code lost} or {@code lost=TERM:INDEX}: the member has lost entries, at most up to the given one.
 * </ul>
 */
final class ClusterDiagram {
    private static final Pattern SPACES = Pattern.compile("\\s+");

    /** The initial state of one member, parsed from one line of the diagram. */
    record Row(
            long id,
            Configuration configuration,
            List<Long> terms,
            HardState hardState,
            RepairState repairState,
            @Nullable EntryId lostUpTo) {}

    private ClusterDiagram() {}

    static List<Row> parse(String diagram) {
        List<String> lines = diagram.lines().filter(line -> !line.isBlank()).toList();
        Configuration configuration = parseConfiguration(lines);
        return lines.stream().map(line -> parseRow(line, configuration)).toList();
    }

    private static Configuration parseConfiguration(List<String> lines) {
        List<Member> members = new ArrayList<>();
        TreeSet<Long> voters = new TreeSet<>();
        TreeSet<Long> learners = new TreeSet<>();
        boolean leases = false;
        for (String line : lines) {
            List<String> words = splitWords(line.substring(0, line.lastIndexOf(':')));
            long id = Long.parseLong(words.get(0));
            leases |= words.contains("lease");
            if (!words.contains("outside")) {
                members.add(new Member(id, "n" + id, 0, (int) parseOption(words, "priority", Member.DEFAULT_PRIORITY)));
                (words.contains("learner") ? learners : voters).add(id);
            }
        }
        return new Configuration(members, voters, new TreeSet<>(), learners, new TreeSet<>(), false, leases);
    }

    private static Row parseRow(String line, Configuration configuration) {
        List<String> words = splitWords(line.substring(0, line.lastIndexOf(':')));
        List<Long> terms = new ArrayList<>();
        long commit = 0;
        for (String word : splitWords(line.substring(line.lastIndexOf(':') + 1))) {
            if (word.equals("|")) {
                commit = terms.size();
            } else {
                terms.add(Long.parseLong(word));
            }
        }
        long lastTerm = terms.isEmpty() ? 0 : terms.get(terms.size() - 1);
        return new Row(
                Long.parseLong(words.get(0)),
                words.contains("outside") ? Configuration.empty() : configuration,
                terms,
                new HardState(parseOption(words, "term", lastTerm), parseOption(words, "vote", 0), commit),
                parseRepairState(words),
                parseLastLostEntry(words));
    }

    private static RepairState parseRepairState(List<String> words) {
        if (words.contains("unproven")) {
            return RepairState.UNVERIFIED;
        }
        if (words.contains("doubt")) {
            return RepairState.IN_DOUBT;
        }
        return words.stream().anyMatch(word -> word.startsWith("lost")) ? RepairState.RESYNCING : RepairState.INTACT;
    }

    private static @Nullable EntryId parseLastLostEntry(List<String> words) {
        for (String word : words) {
            if (word.startsWith("lost=")) {
                int colon = word.indexOf(':');
                return new EntryId(Long.parseLong(word.substring(5, colon)), Long.parseLong(word.substring(colon + 1)));
            }
        }
        return null;
    }

    /** Parses a configuration such as {@code "1 2 3"} or {@code "1 2 learners 3"}. */
    static Configuration parseMembers(String words) {
        List<Member> members = new ArrayList<>();
        TreeSet<Long> voters = new TreeSet<>();
        TreeSet<Long> learners = new TreeSet<>();
        boolean learner = false;
        for (String word : splitWords(words)) {
            if (word.equals("learners")) {
                learner = true;
            } else {
                long id = Long.parseLong(word);
                members.add(Member.of(id, "n" + id));
                (learner ? learners : voters).add(id);
            }
        }
        return new Configuration(members, voters, new TreeSet<>(), learners, new TreeSet<>(), false, false);
    }

    private static List<String> splitWords(String text) {
        return SPACES.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
    }

    private static long parseOption(List<String> words, String name, long defaultValue) {
        return words.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> Long.parseLong(word.substring(name.length() + 1)))
                .findFirst()
                .orElse(defaultValue);
    }
}
