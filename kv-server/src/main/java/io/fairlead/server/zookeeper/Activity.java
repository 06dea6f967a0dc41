package io.fairlead.server.zookeeper;

import io.fairlead.server.zookeeper.Sessions.Session;
import java.util.LongSummaryStatistics;

/** What monitors are told of one connection, in ZooKeeper's words and order: their parsers count on both. */
final class Activity {
    private final Traffic all;
    private final long openedMillis = System.currentTimeMillis();
    private final LongSummaryStatistics waits = new LongSummaryStatistics();
    private long received;
    private long sent;
    private int lastCode;
    private int lastXid;
    private long lastZxid;
    private long lastSentMillis;
    private long lastWaitMillis;

    /** Counts for {@code all} as well. */
    Activity(Traffic all) {
        this.all = all;
    }

    void received() {
        received++;
        all.received++;
    }

    /** The request that is served now. */
    void serves(int code) {
        lastCode = code;
    }

    /** It has waited for the cluster. */
    void waited(long millis) {
        lastWaitMillis = millis;
        waits.accept(millis);
        all.waits.accept(millis);
    }

    /** Pings and events have numbers below 0, which are not the client's own. */
    void replied(int xid, long zxid) {
        lastXid = xid < 0 ? lastXid : xid;
        lastZxid = zxid;
    }

    void sent() {
        sent++;
        all.sent++;
    }

    void flushed() {
        lastSentMillis = System.currentTimeMillis();
    }

    /** As {@code stat} has it. */
    String inBrief(int queued) {
        return "queued=" + queued + ",recved=" + received + ",sent=" + sent;
    }

    /** As {@code cons} has it. */
    String inFull(int queued, Session session) {
        boolean hasWaited = waits.getCount() > 0;
        return inBrief(queued)
                + ",sid=0x" + Long.toHexString(session.id())
                + ",lop=" + OpCode.shortName(lastCode)
                + ",est=" + openedMillis
                + ",to=" + session.timeoutMillis()
                + ",lcxid=0x" + Integer.toHexString(lastXid)
                + ",lzxid=0x" + Long.toHexString(lastZxid)
                + ",lresp=" + lastSentMillis
                + ",llat=" + lastWaitMillis
                + ",minlat=" + (hasWaited ? waits.getMin() : 0)
                + ",avglat=" + Math.round(waits.getAverage())
                + ",maxlat=" + (hasWaited ? waits.getMax() : 0);
    }
}
