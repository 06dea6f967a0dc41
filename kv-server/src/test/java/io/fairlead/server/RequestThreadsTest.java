package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.adapter.nacos.NacosClientSettings;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Calls every route of every protocol, and checks that the Raft, watch and lease threads do no work for a client. */
@Tag("extended")
@ExtendWith(NacosClientSettings.class)
class RequestThreadsTest {
    private static final Pattern ALLOWED = Pattern.compile(String.join(
            "|",
            // These only read a flag.
            ".*\\.(isReady|isCancelled)",
            // The member's own indexes, which all clients share.
            "kv-watch (RegistryCache|ConnectionCountStore|ChangeFeed|ServiceMetadataStore|TreeCache)[.$].*",
            // The listeners of the registry, which only note what has changed.
            "kv-watch (RecentChanges.add|RenewalTimes.onChanges|SessionInvalidator.onEvents|DnsAdapter.releaseStaleZones)",
            "kv-watch (NamingRpcHandler|ServiceSubscribers).lambda\\$new.*",
            // etcd's events are encoded once for all watchers, and Consul's queries are only woken.
            "kv-watch.* (WatchService|SharedWatches)\\$.*",
            // The store has encoded the response of a put, which only gets its header.
            "raft-.* EtcdResponder.lambda\\$sendResult.*",
            // The leader's own decisions.
            "lease-keeper (SelfPreservation|MissedHeartbeatMonitor)\\..*",
            "raft-.* HealthService.setHasLeader",
            // The executor that hands a task to the ZooKeeper event loop.
            ".* ZooKeeperAdapter.lambda\\$new.*"));

    @Test
    void no_request_is_parsed_or_rendered_on_a_raft_watch_or_lease_thread() throws Exception {
        Class<?> probed = new SharedThreadProbe().loadClass(EveryProtocolClient.class.getName());

        ((Callable<?>) probed.getConstructor().newInstance()).call();

        List<String> entries = SharedThreadProbe.takeEntries();
        assertThat(entries).contains("kv-watch RegistryCache.changed");
        assertThat(entries)
                .filteredOn(entry -> !ALLOWED.matcher(entry).matches())
                .as("return the stage through CallerExecutor.resume, or open the watch as a ClientWatch")
                .isEmpty();
    }
}
