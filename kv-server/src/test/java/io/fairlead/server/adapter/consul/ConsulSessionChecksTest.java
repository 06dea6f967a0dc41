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

    private HttpResult putJson(String path, String json) {
        return consul.http().send("PUT", "/v1/" + path, json.replace('\'', '"'));
    }

    private void putJsonExpectingOk(String path, String json) {
        HttpResult response = putJson(path, json);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private void registerServiceWithTtlCheck(String service, String ttl) {
        putJsonExpectingOk(
                "agent/service/register",
                "{'Name':'%s','Check':{'TTL':'%s','Status':'passing'}}".formatted(service, ttl));
    }

    private void lockWithNewSession(String key, String sessionJson) {
        assertThat(consul.putKey(key + "?acquire=" + consul.createSession(sessionJson), ""))
                .isTrue();
    }

    private boolean isLockHeld(String key) {
        return consul.getEntry(key).has("Session");
    }

    @Test
    void failing_a_check_releases_the_lock_before_the_request_returns() {
        registerServiceWithTtlCheck("db", "5m");
        lockWithNewSession("leader", "{'Checks':['serfHealth','service:db']}");
        putJsonExpectingOk("agent/check/warn/service:db", "");
        assertThat(isLockHeld("leader")).isTrue();

        putJsonExpectingOk("agent/check/fail/service:db", "");

        assertThat(isLockHeld("leader")).isFalse();
        assertThat(consul.putKey("leader?acquire=" + consul.createSession("{}"), ""))
                .as("during the lock delay")
                .isFalse();
        assertThat(putJson("session/create", "{'Checks':['service:db']}").body())
                .isEqualTo("Check 'service:db' is in critical state");
    }

    @Test
    void removed_service_ends_only_the_sessions_that_depend_on_it() {
        registerServiceWithTtlCheck("gone", "5m");
        lockWithNewSession("bound", "{'ServiceChecks':[{'ID':'service:gone'}],'TTL':'1h'}");
        lockWithNewSession("free", "{}");
        registerServiceWithTtlCheck("gone", "6m");
        assertThat(isLockHeld("bound")).isTrue();

        putJsonExpectingOk("agent/service/deregister/gone", "");

        assertThat(isLockHeld("bound")).isFalse();
        assertThat(isLockHeld("free")).isTrue();
        assertThat(consul.readStoredKeys(KvLayout.BINDINGS)).isEmpty();
    }

    @Test
    void removed_node_ends_its_sessions() {
        putJsonExpectingOk("catalog/register", "{'Node':'outside','Address':'192.0.2.1'}");
        assertThat(putJson("session/create", "{'Node':'outside'}").body())
                .isEqualTo("Missing check 'serfHealth' registration");
        lockWithNewSession("external", "{'Node':'outside','Checks':[]}");

        putJsonExpectingOk("catalog/deregister", "{'Node':'outside'}");

        assertThat(isLockHeld("external")).isFalse();
        assertThat(putJson("session/create", "{'Node':'outside'}").body()).isEqualTo("Missing node registration");
    }

    @Test
    @Tag("extended")
    void expired_check_frees_the_lock() {
        registerServiceWithTtlCheck("silent", "3s");
        lockWithNewSession("expiring", "{'ServiceChecks':[{'ID':'service:silent'}]}");

        eventually(() -> assertThat(isLockHeld("expiring")).isFalse());
    }
}
