package io.fairlead.chaos.modelcheck;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A cluster of consensus cores that executes script commands and describes the resulting events as text. */
final class ScriptedCluster {
    private static final Pattern SPACES = Pattern.compile(" +");
    private static final Pattern COMMA = Pattern.compile(",");

    private final TreeMap<Long, CoreDisk> disks = new TreeMap<>();
    private final TreeMap<Long, CoreMember> running = new TreeMap<>();
    private final List<RaftMessage> network = new ArrayList<>();
    private final TreeSet<Long> isolated = new TreeSet<>();
    private final List<String> output = new ArrayList<>();
    private long now = 1_000_000 * CoreMember.MILLIS;
    private long changes;
    private boolean hidesMessages;

    /** Executes one script command, and returns its output. */
    String runScriptCommand(String line) {
        output.clear();
        List<String> words = SPACES.splitAsStream(line).toList();
        Map<String, String> options = new TreeMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                options.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        if (!tryClusterCommand(words, options)) {
            runMemberCommand(words, Long.parseLong(words.get(1)), options);
        }
        return String.join("\n", output);
    }

    private boolean tryClusterCommand(List<String> words, Map<String, String> options) {
        switch (words.get(0)) {
            case "cluster" -> bootstrap(options);
            case "deliver" -> takeMatchingMessages(options).forEach(this::deliver);
            case "drop" ->
                takeMatchingMessages(options).forEach(message -> output.add("lost: " + describeMessage(message)));
            case "repeat" -> {
                List<RaftMessage> twice = takeMatchingMessages(options);
                twice.forEach(this::deliver);
                twice.forEach(this::deliver);
            }
            case "settle" -> runUntilIdle();
            case "heal" -> isolated.clear();
            case "pass" -> now += Long.parseLong(words.get(1).replace("ms", "")) * CoreMember.MILLIS;
            case "status" -> disks.keySet().forEach(id -> output.add(describeMemberStatus(id)));
            case "wire" -> network.forEach(message -> output.add(describeMessage(message)));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void runMemberCommand(List<String> words, long id, Map<String, String> options) {
        switch (words.get(0)) {
            case "timeout" -> expireTimer(id);
            case "propose" -> stepMemberAndQueueMessages(id, member -> propose(member, words.get(2)));
            case "persist" -> stepMemberAndQueueMessages(id, this::persistAll);
            case "crash" -> crash(id, options);
            case "restart" -> startMember(id);
            case "cut" -> isolated.add(id);
            case "read" ->
                stepMemberAndQueueMessages(
                        id, member -> member.processInput(now, core -> core.requestReadIndex(++changes, now)));
            case "transfer" -> {
                long target = Long.parseLong(words.get(2));
                stepMemberAndQueueMessages(
                        id,
                        member -> member.processInput(now, core -> core.transferLeadership(++changes, target, now)));
            }
            case "change" -> {
                Configuration target = parseConfiguration(options);
                stepMemberAndQueueMessages(
                        id,
                        member -> member.processInput(now, core -> core.changeMembership(++changes, target, -1, now)));
            }
            case "snapshot" -> stepMemberAndQueueMessages(id, member -> member.takeSnapshot(now));
            case "install" -> stepMemberAndQueueMessages(id, member -> member.installSnapshot(now));
            default -> throw new IllegalArgumentException("unknown command '" + String.join(" ", words) + "'");
        }
    }

    /**
     * Expires a member's timer. A follower treats a late tick as a process pause and restarts its timer, so the timer
     * is then expired again.
     */
    private void expireTimer(long id) {
        boolean late = now > member(id).server().nextDeadlineNanos();
        now = Math.max(now, member(id).server().nextDeadlineNanos());
        stepMemberAndQueueMessages(id, member -> member.processInput(now, core -> core.onTick(now)));
        if (late && member(id).server().role().equals("FOLLOWER")) {
            expireTimer(id);
        }
    }

    private void bootstrap(Map<String, String> options) {
        Configuration initialMembership = parseConfiguration(options);
        initialMembership.members().forEach(member -> disks.put(member.id(), new CoreDisk(initialMembership)));
        for (long spare : parseIds(options.getOrDefault("spares", ""))) {
            disks.put(spare, new CoreDisk(Configuration.empty()));
        }
        disks.keySet().forEach(this::startMember);
    }

    private static Configuration parseConfiguration(Map<String, String> options) {
        List<Member> members = new ArrayList<>();
        SortedSet<Long> voters = parseIds(options.getOrDefault("voters", ""));
        SortedSet<Long> learners = parseIds(options.getOrDefault("learners", ""));
        voters.forEach(id -> members.add(Member.of(id, "n" + id)));
        learners.forEach(id -> members.add(Member.of(id, "n" + id)));
        return new Configuration(members, voters, new TreeSet<>(), learners, new TreeSet<>(), false, false);
    }

    private static SortedSet<Long> parseIds(String text) {
        return COMMA.splitAsStream(text)
                .filter(id -> !id.isEmpty())
                .map(Long::valueOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void startMember(long id) {
        CoreDisk disk = disks.get(id);
        if (disk == null) {
            throw new IllegalArgumentException("no member " + id);
        }
        running.put(
                id,
                new CoreMember(
                        id, disk, CoreMember.smallServerSettings(id), now, event -> output.add(id + " " + event)));
    }

    private CoreMember member(long id) {
        CoreMember member = running.get(id);
        if (member == null) {
            throw new IllegalArgumentException("member " + id + " does not run");
        }
        return member;
    }

    private void crash(long id, Map<String, String> options) {
        CoreMember member = member(id);
        for (int i = 0; i < Integer.parseInt(options.getOrDefault("writes", "0")); i++) {
            member.persistWithoutNotifying();
        }
        running.remove(id);
    }

    private interface Step {
        void applyTo(CoreMember member);
    }

    private void stepMemberAndQueueMessages(long id, Step step) {
        CoreMember member = member(id);
        step.applyTo(member);
        for (RaftMessage message : member.drainSentMessages()) {
            network.add(message);
            if (!hidesMessages) {
                output.add(describeMessage(message));
            }
        }
    }

    private void propose(CoreMember member, String value) {
        ByteBuffer payload = ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8));
        member.processInput(now, core -> core.propose(Entry.proposal(EntryKind.COMMAND, 9, ++changes, payload), now));
    }

    private void persistAll(CoreMember member) {
        for (int i = member.pendingWriteCount(); i > 0; i--) {
            member.persist(now);
        }
    }

    private List<RaftMessage> takeMatchingMessages(Map<String, String> options) {
        Predicate<RaftMessage> filter = message -> matchesMemberFilter(options, "from", message.from())
                && matchesMemberFilter(options, "to", message.to())
                && message.getClass().getSimpleName().matches(options.getOrDefault("type", ".*"));
        List<RaftMessage> taken = network.stream().filter(filter).toList();
        network.removeAll(taken);
        return taken;
    }

    private static boolean matchesMemberFilter(Map<String, String> options, String name, long id) {
        return !options.containsKey(name)
                || parseIds(options.getOrDefault(name, "")).contains(id);
    }

    private void deliver(RaftMessage message) {
        boolean passes = !isolated.contains(message.from()) && !isolated.contains(message.to());
        if (passes && running.containsKey(message.to())) {
            stepMemberAndQueueMessages(
                    message.to(), member -> member.processInput(now, core -> core.onMessage(message, now)));
        } else if (!hidesMessages) {
            output.add("lost: " + describeMessage(message));
        }
    }

    /** Syncs writes and delivers messages until the cluster is idle, without printing the messages. */
    private void runUntilIdle() {
        hidesMessages = true;
        boolean moved = true;
        while (moved) {
            List<RaftMessage> inFlight = List.copyOf(network);
            network.clear();
            inFlight.forEach(this::deliver);
            moved = !inFlight.isEmpty();
            for (Map.Entry<Long, CoreMember> element : running.entrySet()) {
                moved |= element.getValue().pendingWriteCount() > 0;
                stepMemberAndQueueMessages(element.getKey(), this::persistAll);
                if (element.getValue().isFetchingSnapshot()) {
                    moved = true;
                    stepMemberAndQueueMessages(element.getKey(), member -> member.installSnapshot(now));
                }
            }
        }
        hidesMessages = false;
    }

    private String describeMemberStatus(long id) {
        CoreMember member = running.get(id);
        if (member == null) {
            return id + " down";
        }
        RaftServer server = member.server();
        StringBuilder terms = new StringBuilder();
        for (long index = server.firstIndex(); index <= server.lastIndex(); index++) {
            terms.append(' ').append(server.entryId(index).term());
            terms.append(index == server.commitIndex() ? " |" : "");
        }
        return id + " " + server.role() + " term " + server.term() + " leader " + server.leader() + " log"
                + (server.firstIndex() > 1 ? " " + (server.firstIndex() - 1) + ".." : "") + terms;
    }

    private static String describeMessage(RaftMessage message) {
        return message.from() + "->" + message.to() + " " + message.getClass().getSimpleName()
                + describeFields(message);
    }

    private static String describeFields(RaftMessage message) {
        if (message instanceof AppendEntries m) {
            return " term " + m.term() + " prev " + m.prev() + " commit " + m.leaderCommit() + " entries "
                    + m.entries().stream().map(Entry::id).map(EntryId::toString).toList();
        } else if (message instanceof AppendEntriesReply m) {
            return " term " + m.term() + (m.success() ? " has " : " refuses ") + m.index()
                    + (m.success() ? "" : ", look at " + m.hint());
        } else if (message instanceof Heartbeat m) {
            return " term " + m.term() + " commit " + m.commitIndex();
        } else if (message instanceof RequestPreVote m) {
            return " term " + m.term() + " last " + m.last();
        } else if (message instanceof RequestVote m) {
            return " term " + m.term() + " last " + m.last() + (m.transfer() ? " transfer" : "");
        } else if (message instanceof RequestPreVoteReply m) {
            return " term " + m.term() + " " + m.refusal();
        } else if (message instanceof RequestVoteReply m) {
            return " term " + m.term() + " " + m.refusal();
        } else if (message instanceof InstallSnapshot m) {
            return " term " + m.term() + " last " + m.snapshot().lastIncluded();
        } else if (message instanceof ReadIndexReply m) {
            return " " + m.refusal() + " index " + m.index();
        }
        return "";
    }
}
