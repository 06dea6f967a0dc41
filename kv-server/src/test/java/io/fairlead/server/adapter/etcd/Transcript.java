package io.fairlead.server.adapter.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A recorded terminal session: commands prefixed with {@code $ }, each followed by its output. Values that vary between
 * clusters (IDs, addresses, times and sizes) are replaced by upper-case placeholders.
 */
record Transcript(List<Step> steps) {
    private static final Pattern IDS_IN_JSON = Pattern.compile("\"(cluster_id|member_id|raft_term)\":\\d+");
    private static final Pattern IDS_IN_FIELDS = Pattern.compile("\"(ClusterID|MemberID|RaftTerm)\" : \\d+");
    private static final Pattern LEASE_ID = Pattern.compile("^[0-9a-f]{12,16}$|(?<=lease |/)[0-9a-f]{8,16}\\b");
    private static final Pattern REMAINING = Pattern.compile("remaining\\(\\d+s\\)");
    /** A random ID, which etcdctl prints without leading zeros, in a comma-separated row. */
    private static final Pattern MEMBER_ID = Pattern.compile("(?<=^|ADDRESS, )[0-9a-f]{1,16}(?=, )");

    private static final Pattern ADDRESS = Pattern.compile("(http://)?127\\.0\\.0\\.1:\\d+");
    private static final Pattern TOOK = Pattern.compile("took = \\S+");
    private static final Pattern STATUS =
            Pattern.compile("MEMBER, [0-9.]+, [0-9.]+ [kM]?B, (true|false), false, \\d+, \\d+, \\d+, ");

    /** A command and its output. Output that lists several members is sorted, because their order varies. */
    record Step(String command, List<String> output) {
        boolean listsAllMembers() {
            return command.contains("--cluster") || command.contains("member list");
        }
    }

    static Transcript parse(List<String> lines) {
        List<Step> steps = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("$ ")) {
                steps.add(new Step(line.substring(2), new ArrayList<>()));
            } else {
                steps.get(steps.size() - 1).output.add(line);
            }
        }
        return new Transcript(steps);
    }

    /** Runs all commands with {@code etcdctl} pointed at {@code endpoints}. */
    Transcript replay(String endpoints, Path scratch) throws IOException, InterruptedException {
        List<Step> repeated = new ArrayList<>();
        for (Step step : steps) {
            repeated.add(runStepCommand(step, endpoints, scratch));
        }
        return new Transcript(repeated);
    }

    private static Step runStepCommand(Step step, String endpoints, Path scratch)
            throws IOException, InterruptedException {
        Path output = scratch.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", step.command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("ETCDCTL_API", "3");
        builder.environment().put("ETCDCTL_ENDPOINTS", endpoints);
        builder.environment()
                // Use long timeouts, because a command that times out changes the results of later commands.
                .put("ETCDCTL_DIAL_TIMEOUT", "50s");
        builder.environment().put("ETCDCTL_COMMAND_TIMEOUT", "50s");
        Process process = builder.start();
        process.getOutputStream().close();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IllegalStateException("command timed out: " + step.command);
        }
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(output, StandardCharsets.UTF_8)) {
            // Some shells print "Terminated" when a signal kills their command.
            boolean isShellMessage = line.equals("Terminated");
            if (!isShellMessage && !line.startsWith("{\"level\":\"warn\"")) {
                lines.add(maskVariableValues(line));
            }
        }
        Step result = new Step(step.command, lines);
        if (result.listsAllMembers()) {
            lines.sort(null);
        }
        if (process.exitValue() != 0) {
            lines.add("[exit code " + process.exitValue() + "]");
        }
        return result;
    }

    private static String maskVariableValues(String line) {
        String result = IDS_IN_JSON.matcher(line).replaceAll("\"$1\":ID");
        result = IDS_IN_FIELDS.matcher(result).replaceAll("\"$1\" : ID");
        result = ADDRESS.matcher(result).replaceAll("ADDRESS");
        result = LEASE_ID.matcher(result).replaceAll("LEASE");
        result = REMAINING.matcher(result).replaceAll("remaining(TIME)");
        result = MEMBER_ID.matcher(result).replaceAll("MEMBER");
        result = TOOK.matcher(result).replaceAll("took = TIME");
        return STATUS.matcher(result).replaceAll("MEMBER, VERSION, SIZE, LEADS, false, TERM, INDEX, INDEX, ");
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Step step : steps) {
            text.append("$ ").append(step.command).append('\n');
            step.output.forEach(line -> text.append(line).append('\n'));
        }
        return text.toString();
    }
}
