package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;

/**
 * What a client is told about how current a result is.
 *
 * @param knowsLeader whether this member knew a leader
 * @param lastContactMillis the time since its last contact with one
 */
record QueryMeta(boolean knowsLeader, long lastContactMillis) {
    /** Measures for a read that has just succeeded. A linearizable one was confirmed by the leader. */
    static QueryMeta of(Replica replica, Freshness freshness) {
        return freshness == Freshness.LOCAL
                ? new QueryMeta(
                        replica.raftStatus().hasLeader(),
                        replica.sinceLeaderContact().toMillis())
                : new QueryMeta(true, 0);
    }

    WebResponse addTo(WebResponse response) {
        WebResponse aged = "HIT".equals(response.headers().get(CatalogRenderer.HEADER))
                ? response.withHeader("Age", Long.toString(lastContactMillis / 1000))
                : response;
        return aged.withHeader("X-Consul-KnownLeader", Boolean.toString(knowsLeader))
                .withHeader("X-Consul-LastContact", Long.toString(lastContactMillis));
    }
}
