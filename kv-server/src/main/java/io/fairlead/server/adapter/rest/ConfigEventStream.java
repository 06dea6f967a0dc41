package io.fairlead.server.adapter.rest;

import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.QuorumMonitor;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigListener;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Streams document changes as server-sent events. Event IDs are revisions, so a client that reconnects with its last ID
 * misses no change.
 *
 * <p><b>Threads:</b> callbacks run on the thread {@code client-events}.
 */
final class ConfigEventStream implements ConfigListener {
    private final PendingEventStream sink;

    private ConfigEventStream(PendingEventStream sink) {
        this.sink = sink;
    }

    /** Returns a response that streams all changes after a revision. */
    static CompletionStage<WebResponse> streamAfter(
            long revision, ConfigCenter center, QuorumMonitor quorum, Caller caller, DocumentScope scope) {
        PendingEventStream sink = new PendingEventStream(quorum, caller);
        ConfigEventStream events = new ConfigEventStream(sink);
        WatchStream watch = center.watch(caller, scope, revision, events);
        return sink.response(watch::resume, watch::close, events::onEnd);
    }

    @Override
    public boolean isReady() {
        return sink.isReady();
    }

    @Override
    public void onStart(long revision, boolean hasGap) {
        sink.start();
        sink.send("event: " + (hasGap ? "reset" : "ready") + "\nid: " + revision + "\ndata: {\"revision\":" + revision
                + "}\n\n");
    }

    /** Only the last event of a revision has an ID, so a partly received revision is resent in full. */
    @Override
    public void onChanges(List<DocumentSnapshot> documents) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < documents.size(); i++) {
            long revision = documents.get(i).revision();
            if (i == documents.size() - 1 || documents.get(i + 1).revision() != revision) {
                text.append("id: ").append(revision).append('\n');
            }
            text.append("data: ").append(ConfigJson.of(documents.get(i))).append("\n\n");
            if (text.length() >= BodySource.CHUNK_BYTES || i == documents.size() - 1) {
                sink.send(text.toString());
                text.setLength(0);
            }
        }
    }

    @Override
    public void onEnd(RuntimeException cause) {
        sink.fail(
                cause,
                "event: end\ndata: " + RegistryJson.object().put("error", String.valueOf(cause.getMessage())) + "\n\n");
    }
}
