package io.fairlead.server.service.registry;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the dismissal of services that have lost all instances. */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
@Tag("extended")
class LostServicesTest {
    @Test
    void dismissal_applies_on_all_members_and_after_a_restart_until_the_next_loss(EmbeddedKv kv) {
        RegistryClient client = new RegistryClient(kv.members().get(0));
        registerAndDeregister(client, "retired");
        registerAndDeregister(client, "crashed");
        client.sendExpectingOk("POST", "RETIRED/dismiss");
        kv.members().get(1).stop();
        kv.heal();
        assertLostOnAllMembers(kv, List.of("crashed"));

        registerAndDeregister(client, "retired");
        assertLostOnAllMembers(kv, List.of("crashed", "retired"));
    }

    private static void registerAndDeregister(RegistryClient client, String service) {
        client.sendExpectingOk("PUT", service + "/instances/a", "{'host':'127.0.0.1'}");
        assertThat(client.send("POST", service + "/dismiss", "").body()).contains("still has instances");
        client.sendExpectingOk("DELETE", service + "/instances/a");
    }

    private static void assertLostOnAllMembers(EmbeddedKv kv, List<String> services) {
        for (EmbeddedMember member : kv.members()) {
            RegistryClient client = new RegistryClient(member);
            eventually(() -> assertThat(client.sendExpectingOk("GET", "/registry/v1/summary")
                            .json()
                            .findValuesAsText("service"))
                    .containsExactlyInAnyOrderElementsOf(services));
            assertThat(client.http.send("GET", "/metrics").body())
                    .contains("fairlead_registry_services{state=\"lost\"} " + services.size());
        }
    }
}
