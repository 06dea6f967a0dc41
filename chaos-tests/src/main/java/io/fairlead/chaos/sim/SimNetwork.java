package io.fairlead.chaos.sim;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network. It delays, drops, duplicates and reorders messages, separately for each direction of each
 * link.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimNetwork {
    /** The highest supported member ID. IDs start at 1. */
    public static final int MAX_MEMBERS = 31;

    private static final long LABEL_DELIVER = 2;
    private static final long LABEL_UNREACHABLE = 3;

    private final Scheduler scheduler;
    private final SimTasks tasks;
    private final Trace trace;
    private final Randomness random;
    private final Transport.@Nullable Receiver[] receivers = new Transport.Receiver[MAX_MEMBERS + 1];
    private final long[] clusters = new long[MAX_MEMBERS + 1];
    private final LinkFaults[][] links = new LinkFaults[MAX_MEMBERS + 1][MAX_MEMBERS + 1];
    private final List<ObjLongConsumer<RaftMessage>> sendObservers = new ArrayList<>();
    private long sentCount;
    private Predicate<RaftMessage> interceptor = message -> false;
    private final SimCalls calls;
    private boolean replaying = true;

    /** Creates a network that uses the scheduler's virtual time and its own random stream. */
    public SimNetwork(Scheduler scheduler, SimTasks tasks, Trace trace, Randomness random) {
        this.scheduler = scheduler;
        this.tasks = tasks;
        this.trace = trace;
        this.random = random;
        this.calls = new SimCalls(this, scheduler, tasks, trace, random);
        for (LinkFaults[] row : links) {
            Arrays.setAll(row, to -> new LinkFaults());
        }
    }

    /** Returns the carrier of calls, with which processes join a group. */
    public SimCalls calls() {
        return calls;
    }

    /** Returns the receiver of a member, or null if it is down or belongs to another cluster than {@code from}. */
    Transport.@Nullable Receiver receiverFor(long from, long to) {
        return isInCluster(clusters[(int) from], (int) to) ? receivers[(int) to] : null;
    }

    /** Returns the number of messages passed to the network. */
    public long sentCount() {
        return sentCount;
    }

    /**
     * Registers an observer that gets each message and its group ID when it is sent. The parts of a heartbeat bundle
     * are reported separately.
     */
    public void addSendObserver(ObjLongConsumer<RaftMessage> observer) {
        sendObservers.add(observer);
    }

    /**
     * Withholds the messages that match a predicate from now on. They can be delivered later with {@link #deliverNow}.
     */
    public void withholdMessagesMatching(Predicate<RaftMessage> predicate) {
        interceptor = predicate;
    }

    /** Delivers a message that was intercepted, or a copy of one, unless its link is blocked. */
    public void deliverNow(long groupId, RaftMessage message) {
        deliver(
                (int) message.to(),
                groupId,
                0,
                message,
                linkFaults(message.from(), message.to()),
                scheduler.now(),
                "gets delayed");
    }

    /** Returns the mutable fault settings of the link from one member to another. */
    public LinkFaults linkFaults(long from, long to) {
        return links[(int) from][(int) to];
    }

    /** Creates the transport of one process run. It reaches only members with the same cluster ID. */
    public SimTransport createTransport(long clusterId, long member, SimWorkers workers) {
        return new SimTransport(this, clusterId, member, workers);
    }

    /** Resets a connection, which drops its in-flight messages. The sender is notified after a random delay. */
    public void resetConnection(long from, long to) {
        linkFaults(from, to).resetConnection();
        notifyUnreachable(from, to);
    }

    /** Stops the delayed redelivery of old messages. */
    public void stopReplays() {
        replaying = false;
    }

    void connect(long clusterId, long member, Transport.Receiver receiver) {
        receivers[(int) member] = receiver;
        clusters[(int) member] = clusterId;
    }

    void disconnect(long member, Transport.Receiver receiver) {
        if (receivers[(int) member] == receiver) {
            disconnect(member);
        }
    }

    /** Stops delivering messages to a member whose process has ended. */
    public void disconnect(long member) {
        receivers[(int) member] = null;
    }

    /** Sends a message now. */
    public void send(long groupId, RaftMessage message) {
        if (message instanceof HeartbeatBundle bundle) {
            bundle.parts().forEach(part -> notifySendObservers(part.groupId(), part.message()));
        } else {
            notifySendObservers(groupId, message);
        }
        sentCount++;
        int from = (int) message.from(); // Read once, because calls on the many message types are slow.
        int to = (int) message.to();
        LinkFaults link = links[from][to];
        long cluster = clusters[from];
        boolean known = receivers[to] != null && isInCluster(cluster, to);
        if (link.blocked || !known) {
            trace.recordEvent(from, known ? "blocked by partition:" : "receiver unavailable:", message);
            if (random.chance(0.3)) {
                notifyUnreachable(from, to);
            }
            return;
        }
        boolean kindDropped = link.droppedKind != null && link.droppedKind.isInstance(message);
        boolean full = link.capacity > 0 && link.inFlight >= link.capacity && random.chance(0.8);
        if (kindDropped || full || interceptor.test(message) || random.chance(link.loss)) {
            trace.recordEvent(from, "lost", message);
            return;
        }
        long base = tasks.now();
        Transport.@Nullable Receiver sender = receivers[from];
        long historyTag = sender == null ? 0 : sender.historyTag(groupId);
        long arrival = Math.max(
                base + link.minDelay + random.exponential(link.meanExtraDelay), link.cloggedUntil + sentCount % 1000);
        long label = LABEL_DELIVER | ((long) to << 8) | ((long) from << 16);
        scheduler.scheduleAt(arrival, new Delivery(label, cluster, to, groupId, historyTag, message, link));
        if (random.chance(link.duplicate)) {
            long again = arrival + random.below(link.duplicateSpread + 1);
            scheduler.scheduleAt(again, new Delivery(label, cluster, to, groupId, historyTag, message, link));
        }
        if (link.replayLate > 0 && random.chance(link.replayLate)) {
            long late = arrival + 1_000_000_000L + random.below(20_000_000_000L);
            scheduler.scheduleAt(late, label, () -> {
                if (replaying && isInCluster(cluster, to)) {
                    deliver(to, groupId, historyTag, message, link, base, "gets a delayed duplicate of");
                }
            });
        }
    }

    /**
     * Returns whether the receiver belongs to the given cluster. A real handshake rejects senders of other clusters.
     */
    private boolean isInCluster(long cluster, int to) {
        return clusters[to] == cluster;
    }

    private void notifySendObservers(long groupId, RaftMessage message) {
        for (int i = 0; i < sendObservers.size(); i++) {
            sendObservers.get(i).accept(message, groupId);
        }
    }

    /** The scheduled delivery of an in-flight message. */
    private final class Delivery extends Scheduler.Event {
        private final long cluster;
        private final int to;
        private final long groupId;
        private final long historyTag;
        private final RaftMessage message;
        private final LinkFaults link;
        private final int connection;
        private final long sentAt;

        Delivery(
                long label, long cluster, int to, long groupId, long historyTag, RaftMessage message, LinkFaults link) {
            super(label);
            this.historyTag = historyTag;
            this.cluster = cluster;
            this.to = to;
            this.groupId = groupId;
            this.message = message;
            this.link = link;
            this.connection = link.connection;
            this.sentAt = tasks.now();
            link.inFlight++;
        }

        @Override
        protected void fire() {
            link.inFlight--;
            if (link.connection == connection && isInCluster(cluster, to)) {
                deliver(to, groupId, historyTag, message, link, sentAt, "gets");
            } else {
                trace.recordArrival(to, sentAt, "misses", message);
            }
        }
    }

    private void deliver(
            int to,
            long groupId,
            long historyTag,
            RaftMessage message,
            LinkFaults link,
            long sentAt,
            String description) {
        Transport.@Nullable Receiver receiver = receivers[to];
        if (receiver == null || link.blocked) {
            trace.recordArrival(to, sentAt, "misses", message);
            return;
        }
        trace.recordArrival(to, sentAt, description, message);
        receiver.onMessage(groupId, historyTag, copyMessageBuffers(message));
    }

    /** Copies the buffers of a message that the sender owns or the receiver may modify, as a real network would. */
    private static RaftMessage copyMessageBuffers(RaftMessage message) {
        if (message instanceof ForwardProposals forward) {
            List<Entry> copies = new ArrayList<>();
            for (Entry proposal : forward.proposals()) {
                ByteBuffer bytes = ByteBuffer.allocate(proposal.encodedLength());
                proposal.copyTo(bytes);
                copies.add(Entry.decode(bytes.array(), 0, bytes.capacity()));
            }
            return new ForwardProposals(
                    forward.from(), forward.to(), forward.leaderTerm(), forward.runId(), forward.number(), copies);
        }
        if (message instanceof SnapshotChunk chunk) {
            ByteBuffer copy = ByteBuffer.allocate(chunk.data().remaining());
            copy.put(chunk.data().duplicate()).flip();
            return new SnapshotChunk(
                    chunk.from(),
                    chunk.to(),
                    chunk.snapshotId(),
                    chunk.offset(),
                    copy.asReadOnlyBuffer(),
                    chunk.crc32c());
        }
        return message;
    }

    private void notifyUnreachable(long from, long to) {
        Transport.@Nullable Receiver sender = receivers[(int) from];
        scheduler.scheduleAt(tasks.now() + 1_000_000 + random.below(20_000_000), LABEL_UNREACHABLE | (to << 8), () -> {
            if (sender != null && receivers[(int) from] == sender) {
                sender.onUnreachable(to);
            }
        });
    }
}
