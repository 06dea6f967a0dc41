package io.fairlead.cli.kvctl;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.cli.kvctl.command.LineTokenizer;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs each line of {@code kvctl/commands.txt} with etcdctl on one cluster and kvctl on another, and compares output
 * and exit codes. {@code -Detcdctl=PATH} selects the etcdctl binary. Lines that begin with {@code [3.6]} are compared
 * only with etcdctl 3.6.
 */
@Tag("extended")
class SameAsEtcdctlTest {
    private static final String ETCDCTL = System.getProperty("etcdctl", "etcdctl");

    /** A command line and its standard input. */
    private record Line(boolean needsEtcdctl36, List<String> words, String input) {
        private static final String NEW = "[3.6] ";

        static Line parse(String line) {
            boolean needsEtcdctl36 = line.startsWith(NEW);
            String[] parts = (needsEtcdctl36 ? line.substring(NEW.length()) : line).split(" <<< ", 2);
            return new Line(
                    needsEtcdctl36,
                    LineTokenizer.tokenize(parts[0]),
                    parts.length < 2
                            ? ""
                            : LosslessUtf8.decode(LineTokenizer.unquote('"' + parts[1].replace("\"", "\\\"") + '"')));
        }
    }

    /** One of the two clusters under comparison, with its port and most recent lease ID. */
    private static final class ComparedCluster {
        private static final Pattern GRANTED = Pattern.compile("lease ([0-9a-f]{16}) granted with TTL\\(\\d+s\\)\n");

        private static final List<Pattern> VARIABLE_VALUES = Stream.of(
                        "\\b\\d{15,20}\\b", // decimal IDs
                        "\\b[0-9a-f]{12,16}\\b", // hexadecimal IDs, printed without leading zeros
                        "(?<=\"ttl\":|\"TTL\" : )(5\\d\\d|600)\\b", // the remaining TTL of a 600 s lease
                        "127\\.0\\.0\\.1:\\d+",
                        "\\b[0-9.]+(µs|ms|s)\\b",
                        "(?<=\"(dbSize|dbSizeInUse|hash|raft_term|raftTerm|raftIndex|raftAppliedIndex)\":)\\d+",
                        "(?<=\"(Hash|RaftTerm)\" : )\\d+",
                        "(?<=OWN, )\\d+(?=, \\d+\n)") // a key hash
                .map(Pattern::compile)
                .toList();

        private final String port;
        private String lease = "0";

        ComparedCluster(TestMember member) {
            port = String.valueOf(member.port());
        }

        Map<String, String> environment() {
            return Map.of("ETCDCTL_API", "3", "ETCDCTL_ENDPOINTS", "127.0.0.1:" + port);
        }

        String[] argumentsWithLeaseId(Line line) {
            return line.words.stream()
                    .map(word -> word.replace("$LEASE", lease))
                    .toArray(String[]::new);
        }

        /**
         * Masks the values in a command's output that differ between clusters, and saves a granted lease ID for later
         * commands.
         */
        String normalizeOutput(CommandRun run) {
            Matcher granted = GRANTED.matcher(run.out());
            if (granted.matches()) {
                lease = granted.group(1);
            }
            String text = run.out();
            for (Pattern own : VARIABLE_VALUES) {
                text = own.matcher(text).replaceAll("OWN");
            }
            // Surefire cuts a failure message off at a NUL character.
            return text.replace("\0", "<NUL>") + "[exit code " + run.exitCode() + "]\n";
        }
    }

    @Test
    void output_and_exit_codes_match_etcdctl() throws Exception {
        String version = etcdctlVersion();
        assumeTrue(!version.isEmpty(), "etcdctl is not installed: apt-get install etcd-client");
        SoftAssertions softly = new SoftAssertions();
        try (TestMember first = new TestMember();
                TestMember other = new TestMember()) {
            ComparedCluster theirs = new ComparedCluster(first);
            ComparedCluster ours = new ComparedCluster(other);
            for (String text : readCommandLines()) {
                Line line = Line.parse(text);
                List<String> command = new ArrayList<>(List.of(ETCDCTL));
                command.addAll(List.of(theirs.argumentsWithLeaseId(line)));
                CommandRun etcdctl = CommandRun.runProgram(theirs.environment(), line.input, command);
                CommandRun kvctl = CommandRun.runKvctl(ours.environment(), line.input, ours.argumentsWithLeaseId(line));
                String theirOutput = theirs.normalizeOutput(etcdctl);
                String ourOutput = ours.normalizeOutput(kvctl);
                if (!line.needsEtcdctl36 || version.contains("API version: 3.6")) {
                    softly.assertThat(ourOutput).as(text).isEqualTo(theirOutput);
                }
            }
        }

        softly.assertAll();
    }

    private static List<String> readCommandLines() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(SameAsEtcdctlTest.class.getResourceAsStream("/kvctl/commands.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /** Returns the output of {@code etcdctl version}, or an empty string if etcdctl is not installed. */
    private static String etcdctlVersion() throws InterruptedException {
        try {
            return CommandRun.runProgram(Map.of("ETCDCTL_API", "3"), "", List.of(ETCDCTL, "version"))
                    .out();
        } catch (IOException e) {
            return "";
        }
    }
}
