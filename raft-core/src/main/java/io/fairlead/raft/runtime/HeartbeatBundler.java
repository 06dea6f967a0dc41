package io.fairlead.raft.runtime;

import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.HeartbeatBundle.Part;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Combines the heartbeats and heartbeat responses of all groups into one frame per destination node. All leaders on a
 * node send heartbeats at the same instants, so their messages arrive here together.
 *
 * <p><b>Threads:</b> any thread may offer messages; the worker builds the bundles.
 *
 * <p><b>Memory:</b> at most one heartbeat and one response per group and member.
 */
final class HeartbeatBundler {
    private final long self;
    private final Transport transport;
    private final BooleanSupplier hasSeveralGroups;
    private final Consumer<Throwable> onSendFailed;
    private final Worker worker;
    private final Stage<Item> stage;

    /** A queued group message or node heartbeat. */
    private sealed interface Item {}

    private record Message(long groupId, long historyTag, RaftMessage message) implements Item {}

    private record NodeHeartbeatItem(long to, long processRun, long sequence) implements Item {}

    /** The messages collected for one destination node. */
    private static final class Bundle {
        final List<Part> parts = new ArrayList<>();
        long processRun;
        long sequence;
    }

    /**
     * Creates the heartbeat bundler of a node.
     *
     * @param hasSeveralGroups whether the node has more than one group; a single group's messages are sent directly
     * @param onSendFailed receives what the transport throws for a bundle, which belongs to no single group
     */
    HeartbeatBundler(
            long self,
            Transport transport,
            Worker worker,
            BooleanSupplier hasSeveralGroups,
            Consumer<Throwable> onSendFailed) {
        this.onSendFailed = onSendFailed;
        this.hasSeveralGroups = hasSeveralGroups;
        this.self = self;
        this.transport = transport;
        this.worker = worker;
        this.stage = new Stage<>(worker, this::bundleAndSend);
    }

    /** Sends a heartbeat or heartbeat response, in a bundle if possible. It must pass {@link HeartbeatBundle#canCarry}. */
    void sendOrQueueHeartbeat(long groupId, long historyTag, RaftMessage message) {
        if (hasSeveralGroups.getAsBoolean()) {
            stage.offer(new Message(groupId, historyTag, message));
        } else {
            transport.send(groupId, message);
        }
    }

    /** Queues a node-level heartbeat, which carries this node's process run ID and a sequence number. */
    void offerNodeHeartbeat(long to, long processRun, long sequence) {
        stage.offer(new NodeHeartbeatItem(to, processRun, sequence));
    }

    private void bundleAndSend(List<Item> items) {
        assert worker.isCurrent();
        TreeMap<Long, Bundle> bundles = new TreeMap<>();
        for (Item item : items) {
            if (item instanceof Message m) {
                bundles.computeIfAbsent(m.message().to(), to -> new Bundle())
                        .parts
                        .add(new Part(m.groupId(), m.message(), m.historyTag()));
            } else if (item instanceof NodeHeartbeatItem heartbeat) {
                Bundle bundle = bundles.computeIfAbsent(heartbeat.to(), to -> new Bundle());
                bundle.processRun = heartbeat.processRun();
                bundle.sequence = heartbeat.sequence();
            }
        }
        bundles.forEach((to, bundle) -> {
            try {
                sendBundle(to, bundle);
            } catch (Throwable e) {
                onSendFailed.accept(e);
            }
        });
    }

    private void sendBundle(long to, Bundle bundle) {
        List<Part> parts = bundle.parts;
        if (bundle.processRun == 0 && parts.size() == 1) {
            transport.send(parts.get(0).groupId(), parts.get(0).message()); // A single message needs no bundle.
            return;
        }
        int from = 0;
        do {
            int end = Math.min(parts.size(), from + HeartbeatBundle.MAX_PARTS);
            transport.send(
                    0, new HeartbeatBundle(self, to, bundle.processRun, bundle.sequence, parts.subList(from, end)));
            from = end;
        } while (from < parts.size());
    }
}
