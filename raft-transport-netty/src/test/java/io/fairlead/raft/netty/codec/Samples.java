package io.fairlead.raft.netty.codec;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.HeartbeatBundle.Part;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.ReadIndexRequest;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TimeoutNow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** Creates fixed and random messages of every type, and formats them for comparison. */
public final class Samples {
    public static final long FROM = 1;
    public static final long TO = 2;

    private Samples() {}

    /** Returns one message of each type. The values must not change, because the golden frames depend on them. */
    public static List<RaftMessage> fixedMessages() {
        EntryId last = new EntryId(7, 1234);
        return List.of(
                new AppendEntries(FROM, TO, 7, new EntryId(6, 40), 39, 12, -5, entriesWithTerms(40, 6, 7)),
                new AppendEntriesReply(FROM, TO, 7, false, 40, new EntryId(5, 33), 12, 123_456_789, 250_000),
                new Heartbeat(FROM, TO, 7, 39, 12, 123_456_789),
                new HeartbeatReply(FROM, TO, 7, 12, 123_456_789, 250_000),
                new HeartbeatBundle(
                        FROM,
                        TO,
                        0xBEEF,
                        0,
                        List.of(
                                new Part(6, new Heartbeat(FROM, TO, 7, 39, 0, 123_456_789, 0xBEEF)),
                                new Part(
                                        9,
                                        new HeartbeatReply(
                                                FROM, TO, 3, 0, 55, 0, RepairState.RESYNCING.toWire(), true)))),
                new RequestPreVote(FROM, TO, 8, last),
                new RequestPreVoteReply(FROM, TO, 8, Refusal.LEADER_ALIVE, 3),
                new RequestVote(FROM, TO, 8, last, true),
                new RequestVoteReply(FROM, TO, 8, Refusal.NONE, 0),
                new ReadIndexRequest(FROM, TO, 99),
                new ReadIndexReply(FROM, TO, 99, Refusal.NONE, 1234),
                new ForwardProposals(FROM, TO, 7, 0x1122334455667788L, 5, List.of(proposalEntry(0xCAFE, 1, "put"))),
                new ForwardProposalsReply(FROM, TO, 0xCAFE, List.of(1L, 2L, 300L), Refusal.NOT_LEADER),
                new TimeoutNow(FROM, TO, 7),
                new InstallSnapshot(FROM, TO, 7, snapshotMeta(0xFEEDFACEL, last)),
                new InstallSnapshotReply(FROM, TO, 7, 0xFEEDFACEL, InstallSnapshotReply.Status.FAILED, 4096),
                new FetchSnapshotChunk(FROM, TO, 0xFEEDFACEL, 4096, 262_144),
                new SnapshotChunk(FROM, TO, 0xFEEDFACEL, 4096, utf8Buffer("snapshot"), 0x12345678),
                new RollCall(FROM, TO, 0x1122334455667788L),
                new RollCallReply(FROM, TO, 0x1122334455667788L, 0xCAFE, 7, true),
                new LeaderQuestion(FROM, TO, 0x1122334455667788L, utf8Buffer("renew")),
                new LeaderAnswer(FROM, TO, 0x1122334455667788L, Refusal.NOT_LEADER, true, utf8Buffer("why")));
    }

    /** Returns a message of a random type, with a mix of small, large and default values. */
    public static RaftMessage randomMessage(Random random) {
        long term = randomNonNegativeLong(random);
        EntryId id = new EntryId(randomNonNegativeLong(random), randomNonNegativeLong(random));
        Refusal[] refusals = Refusal.values();
        Refusal refusal = refusals[random.nextInt(refusals.length)];
        RepairState[] standings = RepairState.values();
        RepairState repairState = standings[random.nextInt(standings.length)];
        return switch (random.nextInt(22)) {
            case 0 -> randomAppendEntries(random);
            case 1 ->
                new AppendEntriesReply(
                        FROM,
                        TO,
                        term,
                        random.nextBoolean(),
                        randomNonNegativeLong(random),
                        id,
                        randomNonNegativeLong(random),
                        randomLong(random),
                        randomLong(random),
                        repairState.toWire());
            case 2 -> randomHeartbeat(random);
            case 3 -> randomHeartbeatReply(random, repairState);
            case 4 -> new RequestPreVote(FROM, TO, term, id);
            case 5 -> new RequestPreVoteReply(FROM, TO, term, refusal, randomLong(random));
            case 6 -> new RequestVote(FROM, TO, term, id, random.nextBoolean());
            case 7 -> new RequestVoteReply(FROM, TO, term, refusal, randomLong(random));
            case 8 -> new ReadIndexRequest(FROM, TO, randomLong(random));
            case 9 -> new ReadIndexReply(FROM, TO, randomLong(random), refusal, randomNonNegativeLong(random));
            case 10 ->
                new ForwardProposals(FROM, TO, term, randomLong(random), randomLong(random), randomProposals(random));
            case 11 ->
                new ForwardProposalsReply(
                        FROM,
                        TO,
                        randomLong(random),
                        random.longs(random.nextInt(20)).boxed().toList(),
                        refusal);
            case 12 -> new TimeoutNow(FROM, TO, term);
            case 13 -> new InstallSnapshot(FROM, TO, term, snapshotMeta(randomLong(random), id));
            case 14 ->
                new InstallSnapshotReply(
                        FROM,
                        TO,
                        term,
                        randomLong(random),
                        random.nextBoolean()
                                ? InstallSnapshotReply.Status.FETCHING
                                : InstallSnapshotReply.Status.FAILED,
                        randomNonNegativeLong(random));
            case 17 -> new RollCall(FROM, TO, randomLong(random));
            case 18 ->
                new RollCallReply(
                        FROM,
                        TO,
                        randomLong(random),
                        randomLong(random),
                        term,
                        random.nextBoolean(),
                        random.nextBoolean()
                                ? Configuration.empty()
                                : snapshotMeta(0, id).configuration());
            case 15 ->
                new FetchSnapshotChunk(
                        FROM, TO, randomLong(random), randomNonNegativeLong(random), random.nextInt(1 << 30));
            case 19 -> new LeaderQuestion(FROM, TO, randomLong(random), randomData(random));
            case 20 ->
                new LeaderAnswer(FROM, TO, randomLong(random), refusal, random.nextBoolean(), randomData(random));
            case 16 -> {
                List<Part> parts = new ArrayList<>();
                for (int count = random.nextInt(40), i = 0; i < count; i++) {
                    RaftMessage part =
                            random.nextBoolean() ? randomHeartbeat(random) : randomHeartbeatReply(random, repairState);
                    parts.add(new Part(randomNonNegativeLong(random), part));
                }
                yield new HeartbeatBundle(FROM, TO, randomLong(random), randomNonNegativeLong(random), parts);
            }
            default -> {
                long offset = random.nextInt(5) == 0 ? -1 : randomNonNegativeLong(random);
                yield new SnapshotChunk(FROM, TO, randomLong(random), offset, randomData(random), random.nextInt());
            }
        };
    }

    private static ByteBuffer randomData(Random random) {
        byte[] data = new byte[random.nextInt(3000)];
        random.nextBytes(data);
        return ByteBuffer.wrap(data);
    }

    private static Heartbeat randomHeartbeat(Random random) {
        return new Heartbeat(
                FROM,
                TO,
                randomNonNegativeLong(random),
                randomNonNegativeLong(random),
                randomNonNegativeLong(random),
                randomLong(random),
                randomLong(random),
                randomLong(random));
    }

    private static HeartbeatReply randomHeartbeatReply(Random random, RepairState repairState) {
        return new HeartbeatReply(
                FROM,
                TO,
                randomNonNegativeLong(random),
                randomNonNegativeLong(random),
                randomLong(random),
                randomNonNegativeLong(random),
                repairState.toWire(),
                random.nextBoolean(),
                randomNonNegativeLong(random));
    }

    private static AppendEntries randomAppendEntries(Random random) {
        long prevTerm = random.nextInt(100);
        long prevIndex = random.nextInt(3) == 0 ? 0 : random.nextInt(1_000_000);
        long term = prevTerm;
        List<Entry> entries = new ArrayList<>();
        for (int count = random.nextInt(8), i = 1; i <= count; i++) {
            term += random.nextInt(4) == 0 ? 1 : 0;
            byte[] payload = new byte[random.nextInt(4) == 0 ? 0 : random.nextInt(1000)];
            random.nextBytes(payload);
            entries.add(
                    Entry.proposal(EntryKind.COMMAND, randomLong(random), randomLong(random), ByteBuffer.wrap(payload))
                            .stamp(term, prevIndex + i));
        }
        return new AppendEntries(
                FROM,
                TO,
                term + random.nextInt(3),
                new EntryId(prevTerm, prevIndex),
                randomNonNegativeLong(random),
                randomNonNegativeLong(random),
                randomLong(random),
                entries);
    }

    private static List<Entry> randomProposals(Random random) {
        List<Entry> proposals = new ArrayList<>();
        for (int count = random.nextInt(5), i = 0; i < count; i++) {
            byte[] payload = new byte[random.nextInt(500)];
            random.nextBytes(payload);
            proposals.add(Entry.proposal(EntryKind.COMMAND, randomLong(random), i, ByteBuffer.wrap(payload)));
        }
        return proposals;
    }

    /** Returns consecutive entries after {@code prevIndex}, one for each given term. */
    public static List<Entry> entriesWithTerms(long prevIndex, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < terms.length; i++) {
            long index = prevIndex + 1 + i;
            entries.add(proposalEntry(0xCAFE, index, "command " + index).stamp(terms[i], index));
        }
        return entries;
    }

    /** Returns a command entry that has no term or index yet. */
    public static Entry proposalEntry(long source, long sequence, String payload) {
        return Entry.proposal(EntryKind.COMMAND, source, sequence, utf8Buffer(payload));
    }

    private static SnapshotMeta snapshotMeta(long id, EntryId lastIncluded) {
        Configuration configuration = Configuration.ofVoters(
                List.of(Member.of(1, "127.0.0.1:2380"), Member.of(2, "127.0.0.1:22380"), Member.of(3, "[::1]:32380")));
        return new SnapshotMeta(id, lastIncluded, configuration, 17, 1 << 20, 0x9ABCDEF0);
    }

    private static ByteBuffer utf8Buffer(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static long randomNonNegativeLong(Random random) {
        return randomLong(random) & Long.MAX_VALUE;
    }

    private static long randomLong(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> random.nextInt(200);
            case 2 -> random.nextInt();
            default -> random.nextLong();
        };
    }

    /** Formats all contents of a message, so that two messages are equal if their texts are. */
    public static String describe(RaftMessage message) {
        if (message instanceof AppendEntries append) {
            return message + toHex(append.entries());
        }
        if (message instanceof ForwardProposals forward) {
            return message + toHex(forward.proposals());
        }
        if (message instanceof SnapshotChunk chunk) {
            return "SnapshotChunk " + chunk.from() + chunk.to() + " " + chunk.snapshotId() + " " + chunk.offset() + " "
                    + chunk.crc32c() + " " + toHex(chunk.data());
        }
        if (message instanceof LeaderQuestion request) {
            return "LeaderQuestion " + request.from() + request.to() + " " + request.requestId() + " "
                    + toHex(request.content());
        }
        if (message instanceof LeaderAnswer response) {
            return "LeaderAnswer " + response.from() + response.to() + " " + response.requestId() + " "
                    + response.refusal() + response.failed() + toHex(response.content());
        }
        return message.toString();
    }

    private static String toHex(List<Entry> entries) {
        StringBuilder text = new StringBuilder();
        entries.forEach(entry -> text.append(' ').append(toHex(entry.encoded())));
        return text.toString();
    }

    private static String toHex(ByteBuffer bytes) {
        byte[] array = new byte[bytes.remaining()];
        bytes.duplicate().get(array);
        return HexFormat.of().formatHex(array);
    }
}
