package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a Consul session ends when one of its checks fails or its node is removed. */
@KvCluster
class ConsulSessionChecksTest {
    private final ConsulCalls consul;

    ConsulSessionChecksTest(EmbeddedKv kv) {
        consul = ConsulCalls.forMember(kv.members().get(0));
    }

    private HttpResult send(String path, String json) {
        return consul.http().send("PUT", "/v1/" + path, json.replace('\'', '"'));
    }

    private void put(String path, String json) {
        HttpResult response = send(path, json);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private void register(String service, String ttl) {
        put("agent/service/register", "{'Name':'%s','Check':{'TTL':'%s','Status':'passing'}}".formatted(service, ttl));
    }

    private void lock(String key, String session) {
        assertThat(consul.put(key + "?acquire=" + consul.createSession(session), ""))
                .isTrue();
    }

    private boolean isHeld(String key) {
        return consul.getEntry(key).has("Session");
    }

    @Test
    void failing_a_check_releases_the_lock_before_the_request_returns() {
        register("db", "5m");
        lock("leader", "{'Checks':['serfHealth','service:db']}");
        put("agent/check/warn/service:db", "");
        assertThat(isHeld("leader")).isTrue();

        put("agent/check/fail/service:db", "");

        assertThat(isHeld("leader")).isFalse();
        assertThat(consul.put("leader?acquire=" + consul.createSession("{}"), ""))
                .as("during the lock delay")
                .isFalse();
        assertThat(send("session/create", "{'Checks':['service:db']}").body())
                .isEqualTo("Check 'service:db' is in critical state");
    }

    @Test
    void removed_service_ends_only_the_sessions_that_depend_on_it() {
        register("gone", "5m");
        lock("bound", "{'ServiceChecks':[{'ID':'service:gone'}],'TTL':'1h'}");
        lock("free", "{}");
        register("gone", "6m");
        assertThat(isHeld("bound")).isTrue();

        put("agent/service/deregister/gone", "");

        assertThat(isHeld("bound")).isFalse();
        assertThat(isHeld("free")).isTrue();
        assertThat(consul.readStoredKeys(KvLayout.BINDINGS)).isEmpty();
    }

    @Test
    void removed_node_ends_its_sessions() {
        put("catalog/register", "{'Node':'outside','Address':'192.0.2.1'}");
        assertThat(send("session/create", "{'Node':'outside'}").body())
                .isEqualTo("Missing check 'serfHealth' registration");
        lock("external", "{'Node':'outside','Checks':[]}");

        put("catalog/deregister", "{'Node':'outside'}");

        assertThat(isHeld("external")).isFalse();
        assertThat(send("session/create", "{'Node':'outside'}").body()).isEqualTo("Missing node registration");
    }

    @Test
    @Tag("extended")
    void expired_check_frees_the_lock() {
        register("silent", "3s");
        lock("expiring", "{'ServiceChecks':[{'ID':'service:silent'}]}");

        eventually(() -> assertThat(isHeld("expiring")).isFalse());
    }
}
