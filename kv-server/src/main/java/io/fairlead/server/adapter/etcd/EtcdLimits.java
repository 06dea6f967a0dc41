package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the etcd v3 API. */
public final class EtcdLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("etcd v3 API");

    static final Limit UNREAD_EVENTS = GROUP.bytes(
            "etcd_unread_event_bytes",
            "Unread events of a watch stream or an election observer",
            256 << 10,
            "Events pause, and resume when the client reads.");
    static final Limit QUEUED_WATCH_REQUESTS = GROUP.number(
            "etcd_queued_watch_requests",
            "Number of queued requests on a watch stream whose client does not read",
            WatchStream.MAX_QUEUED_REQUESTS,
            "",
            "The stream is closed.");
    static final Limit PENDING_RENEWALS = GROUP.variable(
            "etcd_pending_renewals",
            "Number of unanswered requests on all keep-alive streams",
            "1 per 8 KiB of the heap, at most 200,000",
            "A stream that has unanswered requests and sends another one is closed.");
    static final Limit SNAPSHOT_DOWNLOADS = GROUP.number(
            "etcd_snapshot_downloads",
            "Number of concurrent snapshot downloads from one member",
            4,
            "",
            "A download that has been idle for 1 minute is aborted. If there is none, the new one is rejected.");

    private EtcdLimits() {}
}
