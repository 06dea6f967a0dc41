package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.server.limits.LimitExceededException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** One run of a {@link Task}: what it may do, and what it has found. <b>Threads:</b> any. */
public final class Round {
    private final Direction direction;
    private final BooleanSupplier holdsLock;
    private final Queue<Finding> findings = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> gauges = new ConcurrentHashMap<>();
    private final AtomicInteger writes = new AtomicInteger();

    public Round(Direction direction, BooleanSupplier holdsLock) {
        this.direction = direction;
        this.holdsLock = holdsLock;
    }

    Direction direction() {
        return direction;
    }

    boolean mayWrite() {
        return holdsLock.getAsBoolean();
    }

    /** Makes a change, or reports it as a difference without the lock. Returns false if it was rejected. */
    boolean write(String subject, String description, Runnable change) {
        if (!mayWrite()) {
            report(Kind.DIFFERS, subject, description);
            return true;
        }
        try {
            change.run();
            writes.incrementAndGet();
            return true;
        } catch (RejectedException | IllegalArgumentException | LimitExceededException e) {
            report(Kind.ERROR, subject, "cannot " + description + ": " + e.getMessage());
            return false;
        }
    }

    public void report(Kind kind, String subject, String detail) {
        report(new Finding(kind, subject, detail));
    }

    public void report(Finding finding) {
        findings.add(finding);
    }

    void countInstances(String side, String kind, int count) {
        gauges.put("side=\"" + side + "\",kind=\"" + kind + "\"", count);
    }

    /** The numbers of instances, by the labels of their metric. */
    Map<String, Integer> instanceCounts() {
        return gauges;
    }

    public List<Finding> findings() {
        return List.copyOf(findings);
    }

    int writes() {
        return writes.get();
    }
}
