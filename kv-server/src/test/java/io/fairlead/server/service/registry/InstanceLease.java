package io.fairlead.server.service.registry;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import java.util.Base64;

/**
 * Inspects the lease of a registered instance, so that tests can verify TTLs and heartbeats without racing against an
 * expiry. {@code LeaseKeeperTest} verifies in virtual time that leases expire on schedule.
 */
public record InstanceLease(HttpTester http, long id) {
    /** Looks up the lease of an instance in the default namespace and group. */
    public static InstanceLease findForInstance(HttpTester http, String service, String instanceId) {
        String key = Base64.getEncoder()
                .encodeToString(InstanceKey.of(service, instanceId).storeKeyBytes());
        JsonNode range =
                http.send("POST", "/v3/kv/range", "{\"key\":\"" + key + "\"}").json();
        return new InstanceLease(http, range.requiredAt("/kvs/0/lease").asLong());
    }

    /** Returns the TTL that the lease was granted with. */
    public long fetchGrantedTtlSeconds() {
        return fetchTimeToLive().path("grantedTTL").asLong();
    }

    /** Asserts that a request increases the remaining TTL. Retries, because a pause after the request can hide that. */
    public void assertRenewedBy(Runnable request) {
        long granted = fetchGrantedTtlSeconds();
        eventually(() -> {
            long before = fetchRemainingTtlSeconds();
            assertThat(before).as("TTL before the renewal").isLessThan(granted - 1);
            request.run();
            assertThat(fetchRemainingTtlSeconds()).as("TTL after the renewal").isGreaterThan(before);
        });
    }

    private long fetchRemainingTtlSeconds() {
        return fetchTimeToLive().path("TTL").asLong();
    }

    private JsonNode fetchTimeToLive() {
        return http.send("POST", "/v3/lease/timetolive", "{\"ID\":\"" + id + "\"}")
                .json();
    }
}
