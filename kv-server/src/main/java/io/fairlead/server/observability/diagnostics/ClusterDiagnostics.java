package io.fairlead.server.observability.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.server.common.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** Checks the status that members report. Each finding describes a problem and its remedy. */
public final class ClusterDiagnostics {
    /** The remedy for a full store. Its alarm clears by itself, and it needs no defragmentation. */
    public static final String FREE_SPACE =
            "delete data, or increase --quota-backend-bytes; if history is not compacted automatically, also run 'kvctl compaction REV'";

    private static final double SLOW_SYNC_MILLIS = 10;
    private static final double SLOW_ANSWER_MILLIS = 100;
    private static final long FAR_BEHIND = 5_000;
    private static final long LITTLE_ROOM_BYTES = 1L << 30;
    private static final double NEARLY_FULL = 0.9;
    private static final long WRONG_CLOCK_MILLIS = 1_000;
    private static final long RECENT_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** The last minute, in looks of five seconds. */
    private static final int RECENT_LOOKS = 12;

    private final List<MemberStatus> members;
    private final boolean isViewOfMember;
    private final List<Finding> findings = new ArrayList<>();

    /** A problem and its remedy. */
    public record Finding(String problem, String remedy) {}

    private ClusterDiagnostics(List<MemberStatus> members, boolean isViewOfMember) {
        this.members = members;
        this.isViewOfMember = isViewOfMember;
    }

    /**
     * Looks at a cluster.
     *
     * @param members all that are known, also those that do not answer
     * @param state what {@code /cluster/v1/members} says; missing where there is no such page
     * @param hour the same of {@code /cluster/v1/hour}
     * @param slowCalls the same of {@code /cluster/v1/slow-calls}
     */
    public static List<Finding> diagnose(
            List<MemberStatus> members, JsonNode state, JsonNode hour, JsonNode slowCalls) {
        return new ClusterDiagnostics(members, false).check(state, hour, slowCalls);
    }

    /** Like {@link #diagnose}, for what one member has learned from its peers. It cannot know that a quorum is lost. */
    public static List<Finding> diagnoseAsMember(
            List<MemberStatus> members, JsonNode state, JsonNode hour, JsonNode slowCalls) {
        return new ClusterDiagnostics(members, true).check(state, hour, slowCalls);
    }

    private List<Finding> check(JsonNode state, JsonNode hour, JsonNode slowCalls) {
        checkReachability();
        checkLeader(state.path("members"));
        checkAlarms();
        checkBackups(state.path("members"));
        checkJobs(state.path("members"));
        checkSingleSignOn(state.path("members"));
        checkQuota();
        checkLag();
        checkLatency();
        checkClocksAndFreeSpace(state.path("members"));
        checkDiskSync(hour.path("members"));
        checkSlowCalls(slowCalls.path("calls"));
        return findings;
    }

    private void addFinding(String problem, String remedy) {
        findings.add(new Finding(problem, remedy));
    }

    private List<MemberStatus> reachableMembers() {
        return members.stream().filter(MemberStatus::isReachable).toList();
    }

    private void checkReachability() {
        for (MemberStatus member : members) {
            if (member.failure().endsWith("no leader")) {
                addFinding(
                        member.name() + " is running, but has no leader and cannot check your credentials without one",
                        "its log names the members that it cannot reach");
            } else if (member.failure().startsWith("TLS handshake failed: Received fatal alert")) {
                addFinding(
                        member.name() + " is running, but rejects this client: " + member.failure(),
                        "check --cert and --key, and the member's --client-cert-auth and --trusted-ca-file");
            } else if (!member.isReachable() && !member.isListedMember()) {
                addFinding(
                        member.endpoint() + " is unreachable: " + member.failure(),
                        "start the member or check its log; if it is running, check that --endpoints has its"
                                + " client address");
            } else if (!member.isReachable()) {
                addFinding(
                        member.name() + " is unreachable at " + member.endpoint() + ": " + member.failure(),
                        canChangeMembers()
                                ? "start the member or check its log; if its machine is permanently lost, run 'kvctl"
                                        + " member replace " + member.name() + " NEW --peer-urls URL'"
                                : "start the member or check its log; keep its data, because it may have the only"
                                        + " copy of recent writes");
            }
        }
    }

    private boolean canChangeMembers() {
        return reachableVoters().size() >= quorum()
                && reachableMembers().stream()
                        .anyMatch(member -> member.status().getLeader() != 0);
    }

    private List<MemberStatus> reachableVoters() {
        return reachableMembers().stream().filter(member -> !member.isLearner()).toList();
    }

    private long voterCount() {
        return members.stream().filter(member -> !member.isLearner()).count();
    }

    private long quorum() {
        return voterCount() / 2 + 1;
    }

    private void checkLeader(JsonNode states) {
        if (members.stream().noneMatch(MemberStatus::isListedMember)) {
            return; // No member has reported the membership or the leader.
        }
        List<MemberStatus> without = reachableMembers().stream()
                .filter(member -> member.status().getLeader() == 0)
                .toList();
        long voters = voterCount();
        long up = reachableVoters().size();
        long needed = quorum();
        List<String> inRepair = votersInRepair(states);
        // A member that has a leader shows that the unreachable ones may be unreachable only from here.
        boolean lacksQuorum =
                up < needed && without.size() == reachableMembers().size();
        if (lacksQuorum && up > 0 && inRepair.size() == up) {
            // Such a member may not know the others' addresses, and is no survivor to recover from.
            addFinding(
                    "There is no leader, and only members in repair mode are reachable: " + String.join(", ", inRepair),
                    "start the other members with their data; if they are running, ask one of them");
        } else if (lacksQuorum && isViewOfMember) {
            addFinding(
                    "This member has no leader: " + up + " of " + voters
                            + " voting members are reachable from it, and the quorum is " + needed,
                    "it may be cut off while the others work: run 'kvctl explain', which asks every member");
        } else if (lacksQuorum) {
            addFinding(
                    "There is no leader, so writes fail: " + up + " of " + voters
                            + " voting members are reachable, and the quorum is " + needed,
                    "start the unreachable members, or repair the network; only if a majority is permanently lost, recover from one"
                            + " surviving member with 'force-new-cluster'");
        } else if (!without.isEmpty() && hasSeveralClusterIds()) {
            addFinding(
                    "Members have different cluster IDs, so they reject each other: "
                            + reachableMembers().stream()
                                    .map(member -> member.name() + " " + Long.toHexString(clusterIdOf(member)))
                                    .collect(Collectors.joining(", ")),
                    "start all members, and find out which ID has your data; then stop each member with another ID,"
                            + " move its data directory aside, and start it again");
        } else if (!without.isEmpty() && without.size() == reachableMembers().size()) {
            explainFailingElection(inRepair);
        } else {
            without.forEach(member -> addFinding(
                    member.name() + " has no leader, but other members do",
                    "the member cannot reach the others at their peer URLs: check its network and certificates"));
        }
    }

    private static long clusterIdOf(MemberStatus member) {
        return member.status().getHeader().getClusterId();
    }

    private boolean hasSeveralClusterIds() {
        return reachableMembers().stream()
                        .map(ClusterDiagnostics::clusterIdOf)
                        .distinct()
                        .count()
                > 1;
    }

    private List<String> votersInRepair(JsonNode states) {
        return reachableVoters().stream()
                .map(MemberStatus::name)
                .filter(name -> stream(states)
                        .anyMatch(state -> state.path("name").asText().equals(name)
                                && state.path("isInRepair").asBoolean()))
                .toList();
    }

    private void explainFailingElection(List<String> inRepair) {
        long voters = voterCount();
        long up = reachableVoters().size();
        // All members of a new cluster are in repair mode until they have reached each other.
        if (up - inRepair.size() >= quorum() || inRepair.size() == voters) {
            addFinding(
                    "There is no leader, although " + up + " of " + voters + " voting members are reachable",
                    "an election takes up to three times --election-timeout; if this persists, the members cannot reach each other at"
                            + " their --initial-advertise-peer-urls: check firewalls and certificates");
            return;
        }
        addFinding(
                "There is no leader, because members in repair mode do not count for an election: "
                        + String.join(", ", inRepair),
                up < voters
                        ? "bring the unreachable members back with their data; a repair needs a quorum of the other"
                                + " members"
                        : "if this persists, check their logs; if a majority has lost its data, recover from an intact"
                                + " member with 'force-new-cluster'");
    }

    private void checkAlarms() {
        List<String> errors = reachableMembers().stream()
                .flatMap(member -> member.status().getErrorsList().stream())
                .distinct()
                .toList();
        if (errors.stream().anyMatch(error -> error.contains("NOSPACE"))) {
            addFinding("The store has reached its quota, so puts are rejected (alarm NOSPACE)", FREE_SPACE);
        }
        Predicate<String> namesMember = error -> error.matches(".*memberID:[1-9].*");
        if (errors.stream().anyMatch(error -> error.contains("CORRUPT") && !namesMember.test(error))) {
            addFinding(
                    "The data of the members differs and no majority agrees, so writes are rejected (alarm CORRUPT)",
                    "if an earlier release restored the members one by one, upgrade all of them; otherwise restore a backup from before the corruption");
        }
        errors.stream()
                .filter(error -> error.contains("CORRUPT") && namesMember.test(error))
                .forEach(error -> addFinding(
                        "The data of one member differs from that of the others (" + error + ")",
                        "stop that member, move its data directory away, and start it again: it resynchronizes"
                                + " from the other members"));
    }

    private void checkBackups(JsonNode states) {
        String names = stream(states)
                .filter(member -> member.path("otherHistoryBackups").asInt() > 0)
                .map(member -> member.path("name").asText())
                .collect(Collectors.joining(", "));
        if (!names.isEmpty()) {
            addFinding(
                    "This cluster was created empty, but there are backups of another cluster on " + names,
                    "if that cluster lost its data, stop all members, move their data directories away, and start"
                            + " them with --initial-backup-file (their logs name the newest backup); otherwise move"
                            + " those backups out of --backup-dir");
        }
    }

    private void checkJobs(JsonNode states) {
        for (JsonNode member : states) {
            for (JsonNode job : member.path("failingJobs")) {
                addFinding(
                        "The job " + job.path("name").asText() + " has been failing on "
                                + member.path("name").asText()
                                + " for " + job.path("seconds").asLong() + " s: "
                                + job.path("cause").asText("only the root role sees the cause"),
                        "the job is retried automatically, so remove the cause; if it persists, restart that member");
            }
        }
    }

    private void checkSingleSignOn(JsonNode states) {
        for (JsonNode member : states) {
            JsonNode checks = member.path("failingSsoChecks");
            if (checks.isObject()) {
                addFinding(
                        "Checks of single sign-on users have been failing on "
                                + member.path("name").asText() + " for "
                                + checks.path("seconds").asLong() + " s ("
                                + checks.path("users").asLong() + " unconfirmed, "
                                + checks.path("suspended").asLong() + " of them suspended): "
                                + checks.path("cause").asText("only the root role sees the cause"),
                        "remove the cause, or run 'kvctl user delete' for a person who has left; that member's log names each"
                                + " person after 'cannot check a single sign-on user'");
            }
        }
    }

    private void checkQuota() {
        for (MemberStatus member : reachableMembers()) {
            long quota = member.status().getDbSizeQuota();
            long size = member.status().getDbSize();
            if (quota > 0 && size > quota * NEARLY_FULL) {
                addFinding(
                        "The store of " + member.name() + " uses " + ByteSizes.format(size) + " of its quota of "
                                + ByteSizes.format(quota),
                        FREE_SPACE);
            }
        }
    }

    private void checkLag() {
        long newest = reachableMembers().stream()
                .mapToLong(member -> member.status().getRaftIndex())
                .max()
                .orElse(0);
        for (MemberStatus member : reachableMembers()) {
            long behind = newest - member.status().getRaftAppliedIndex();
            if (behind > FAR_BEHIND) {
                addFinding(
                        member.name() + " is " + behind + " log entries behind the other members",
                        "the member catches up automatically unless its disk, CPU or network is too slow");
            }
        }
    }

    private void checkLatency() {
        for (MemberStatus member : reachableMembers()) {
            if (member.millis() > SLOW_ANSWER_MILLIS) {
                addFinding(
                        String.format(
                                "%s takes %.0f ms to respond to a status request, which needs no disk access",
                                member.name(), member.millis()),
                        "check the member's CPU load and the network between this machine and the member");
            }
        }
    }

    private void checkClocksAndFreeSpace(JsonNode states) {
        LongSummaryStatistics clocks = stream(states)
                .filter(member -> member.has("clockMillis"))
                .mapToLong(member -> member.path("clockMillis").asLong())
                .summaryStatistics();
        if (clocks.getCount() > 1 && clocks.getMax() - clocks.getMin() > WRONG_CLOCK_MILLIS) {
            addFinding(
                    "The clocks of members differ by " + (clocks.getMax() - clocks.getMin()) + " ms: "
                            + stream(states)
                                    .filter(member -> member.has("clockMillis"))
                                    .map(member -> member.path("name").asText() + " +"
                                            + (member.path("clockMillis").asLong() - clocks.getMin()))
                                    .collect(Collectors.joining(", ")),
                    "synchronize the clocks with NTP; Raft does not depend on them, but certificate checks and"
                            + " timestamps do");
        }
        for (JsonNode member : states) {
            if (member.path("freeBytes").asLong(Long.MAX_VALUE) < LITTLE_ROOM_BYTES) {
                addFinding(
                        "The disk of " + member.path("name").asText() + " has "
                                + ByteSizes.format(member.path("freeBytes").asLong()) + " free",
                        "free disk space on that machine: a member stops when its disk is full");
            }
        }
    }

    private void checkDiskSync(JsonNode hours) {
        for (JsonNode member : hours) {
            double sync = recentMean(member.path("syncMillis"));
            if (sync > SLOW_SYNC_MILLIS) {
                addFinding(
                        String.format(
                                "The disk of %s takes %.0f ms to sync the log; a few milliseconds is normal",
                                member.path("name").asText(), sync),
                        "every write waits for the disks of a majority: give the member a dedicated SSD");
            }
        }
    }

    /** The mean of the last minute, without the looks in which nothing was written. */
    private static double recentMean(JsonNode column) {
        return stream(column)
                .skip(Math.max(0, column.size() - RECENT_LOOKS))
                .mapToDouble(JsonNode::asDouble)
                .filter(value -> value > 0)
                .average()
                .orElse(0);
    }

    private void checkSlowCalls(JsonNode calls) {
        long since = System.currentTimeMillis() - RECENT_MILLIS;
        stream(calls)
                .filter(call -> call.path("atMillis").asLong() > since)
                .collect(Collectors.groupingBy(
                        call -> call.path("because").asText().replaceAll("\\d+ ms", "long"), Collectors.counting()))
                .forEach((cause, count) -> addFinding(
                        count + " requests were slow in the last 10 minutes: " + cause,
                        "run 'kvctl top' to see the most recent slow requests"));
    }

    private static java.util.stream.Stream<JsonNode> stream(JsonNode list) {
        return StreamSupport.stream(
                Objects.requireNonNullElse(list, MissingNode.getInstance()).spliterator(), false);
    }
}
