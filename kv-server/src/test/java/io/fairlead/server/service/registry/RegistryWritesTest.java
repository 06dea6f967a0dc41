package io.fairlead.server.service.registry;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.LogEntries;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how many log entries each registry change writes, and which changes a full store accepts. */
@KvCluster(options = "--zookeeper-port=0") // Mirroring instances to ZooKeeper would add log entries.
class RegistryWritesTest {
    private static final String TWO_TTL_CHECKS =
            "{'Name':'%s','ID':'a','Checks':[{'TTL':'1h','Status':'passing'},{'TTL':'1h','Status':'passing'}]}";

    private RegistryClient client;

    @BeforeEach
    void createRegistryClient(EmbeddedKv kv) {
        client = new RegistryClient(kv.members().get(0));
    }

    private long sendAndCountLogEntries(String method, String path, String body) {
        long before = LogEntries.count(client.replica);
        client.sendExpectingOk(method, path, body);
        return LogEntries.count(client.replica) - before;
    }

    private long countLeases() {
        return client.sendExpectingOk("POST", "/v3/lease/leases", "{}")
                .json()
                .path("leases")
                .size();
    }

    @Test
    void register_change_and_deregister_are_one_entry_each_and_leave_no_lease() {
        String instance = "single/instances/a";
        long leases = countLeases();

        assertThat(sendAndCountLogEntries("PUT", instance, "{'host':'h','ttlSeconds':600}"))
                .isEqualTo(1);
        assertThat(sendAndCountLogEntries("PUT", instance, "{'host':'h','ttlSeconds':900}"))
                .isEqualTo(1);
        assertThat(sendAndCountLogEntries("PUT", instance, "{'host':'i','ttlSeconds':900}"))
                .isEqualTo(1);
        assertThat(sendAndCountLogEntries("PATCH", instance, "{'weight':3}")).isEqualTo(1);
        client.sendExpectingOk("POST", instance + "/heartbeat", "{'connections':4}");
        assertThat(sendAndCountLogEntries("DELETE", instance, "")).isEqualTo(1);

        assertThat(countLeases()).isEqualTo(leases);
        assertThat(client.countKeys("@sys/registry/loads/public/DEFAULT_GROUP/single/"))
                .isZero();
        assertThat(client.countKeys("@sys/registry/overrides/public/DEFAULT_GROUP/single/"))
                .isZero();
    }

    @Test
    void unchanged_request_writes_nothing_through_any_api() {
        List<List<String>> requests = List.of(
                List.of("PUT", "same/instances/a", "{'host':'h','ttlSeconds':600,'metadata':{'a':'b'}}"),
                List.of("PUT", "same/instances/b", "{'host':'h','ttlSeconds':0}"),
                List.of("PATCH", "same/instances/a", "{'weight':2,'zone':'','metadata':{'a':null}}"),
                List.of("POST", "same/instances/a/drain", ""),
                List.of("POST", "/eureka/apps/SAME", RegistryClient.eurekaRegistrationJson("SAME", "e")),
                List.of(
                        "PUT",
                        "/v1/agent/service/register",
                        RegistryClient.consulRegistrationJson("same", "'TTL':'10m'")),
                List.of("PUT", "/v1/agent/check/pass/service:same", ""),
                List.of(
                        "POST",
                        "/nacos/v1/ns/instance?serviceName=same&ip=192.0.2.1&port=80"
                                + "&metadata=preserved.heart.beat.timeout=3600000,preserved.ip.delete.timeout=3600000",
                        ""));
        requests.forEach(request -> assertThat(sendAndCountLogEntries(request.get(0), request.get(1), request.get(2)))
                .as("first %s", request)
                .isEqualTo(1));

        requests.forEach(request -> assertThat(sendAndCountLogEntries(request.get(0), request.get(1), request.get(2)))
                .as("second %s", request)
                .isZero());
    }

    @Test
    void consul_registration_restarts_every_ttl_check() {
        Runnable register =
                () -> client.sendExpectingOk("PUT", "/v1/agent/service/register", TWO_TTL_CHECKS.formatted("twice"));
        register.run();
        RegisteredInstance registered = readRecord("twice");

        assertThat(registered.instance().checks()).hasSize(2);
        new InstanceLease(
                        client.http,
                        CheckLeases.leaseOf(
                                registered, registered.instance().checks().get(1)))
                .assertRenewedBy(register);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            11 | DELETE | direct/instances/a | ""
            12 | PUT | direct/instances/a | {'host':'h','ttlSeconds':900}
            13 | PUT | direct/instances/a | {'host':'h','ttlSeconds':0}
            14 | DELETE | /eureka/apps/DIRECT/a | ""
            15 | PUT | /v1/catalog/deregister | {'Node':'192.0.2.77'}
            """)
    void lease_of_an_etcd_client_outlasts_its_only_instance(long id, String method, String path, String body) {
        InstanceLease lease = putWithClientLease("direct", id);

        client.sendExpectingOk(method, path, body);

        assertThat(readStored("direct").lease()).isNotEqualTo(id);
        assertThat(lease.fetchGrantedTtlSeconds()).isEqualTo(3600);
    }

    @Test
    void drained_instance_keeps_the_lease_of_its_etcd_client() {
        InstanceLease lease = putWithClientLease("drained", 21);

        client.sendExpectingOk("POST", "drained/instances/a/drain");

        assertThat(readStored("drained").lease()).isEqualTo(lease.id());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void deregistration_ends_only_the_leases_without_other_keys(int shared) {
        String service = "attached" + shared;
        client.sendExpectingOk("PUT", "/v1/agent/service/register", TWO_TTL_CHECKS.formatted(service));
        RegisteredInstance registered = readRecord(service);
        List<Long> leases = registered.instance().checks().stream()
                .map(check -> CheckLeases.leaseOf(registered, check))
                .toList();
        putWithLease(ByteString.copyFromUtf8(service), "", leases.get(shared));

        client.sendExpectingOk("DELETE", service + "/instances/a");

        assertThat(client.countKeys(service)).isOne();
        assertThat(new InstanceLease(client.http, leases.get(1 - shared)).fetchGrantedTtlSeconds())
                .isZero();
    }

    @Test
    void protocol_stays_after_changes_through_other_apis() {
        client.sendExpectingOk("PUT", "native/instances/a", "{'host':'h','ttlSeconds':0}");

        client.sendExpectingOk("PUT", "/eureka/apps/NATIVE/a/status?value=OUT_OF_SERVICE&lastDirtyTimestamp=5");
        client.sendExpectingOk("DELETE", "/eureka/apps/NATIVE/a/status");

        JsonNode instance = client.fetchInstance("native/instances/a");
        assertThat(instance.path("protocol").asText()).isEqualTo("http");
        assertThat(instance.path("effectiveStatus").asText()).isEqualTo("UP");
    }

    private InstanceLease putWithClientLease(String service, long lease) {
        client.sendExpectingOk("POST", "/v3/lease/grant", "{'TTL':3600,'ID':" + lease + "}");
        putWithLease(
                InstanceKey.of(service, "a").storeKey(),
                "{'service':'" + service + "','id':'a','host':'192.0.2.77'}",
                lease);
        return new InstanceLease(client.http, lease);
    }

    private void putWithLease(ByteString key, String json, long lease) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(json.replace('\'', '"')))
                .setLease(lease)
                .build();
        assertThat(client.replica
                        .write(Caller.SERVER, KvCommand.Kind.PUT, put)
                        .toCompletableFuture()
                        .join()
                        .isError())
                .isFalse();
    }

    private RegisteredInstance readRecord(String service) {
        return Objects.requireNonNull(readStored(service).registered());
    }

    private StoredInstance readStored(String service) {
        return client.replica
                .read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Replica.Freshness.LINEARIZABLE,
                        Replica.Length.SHORT,
                        store -> StoredInstance.read(store, InstanceKey.of(service, "a")))
                .toCompletableFuture()
                .join();
    }

    @Test
    void unchanged_registration_counts_as_a_heartbeat() {
        String instance = "again/instances/a";
        String body = "{'host':'h','ttlSeconds':3600}";
        JsonNode registered = client.sendExpectingOk("PUT", instance, body).json();

        InstanceLease.findForInstance(client.http, "again", "a")
                .assertRenewedBy(() -> client.sendExpectingOk("PUT", instance, body));

        assertThat(client.fetchInstance(instance).get("revision").asLong())
                .isEqualTo(registered.get("revision").asLong());
    }

    @Test
    @Tag("extended")
    void concurrent_changes_of_one_instance_all_succeed_and_none_is_lost() {
        client.sendExpectingOk("PUT", "/v1/agent/service/register", RegistryClient.consulRegistrationJson("busy", ""));
        ExecutorService threads = Executors.newFixedThreadPool(80);
        try {
            IntStream.range(0, 160)
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> client.sendExpectingOk(
                                    "PATCH", "busy/instances/busy", "{'metadata':{'k" + i + "':'v'}}"),
                            threads))
                    .toList()
                    .forEach(CompletableFuture::join);
            IntStream.range(0, 6)
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> client.sendExpectingOk(
                                    "PUT",
                                    "/v1/agent/check/register",
                                    "{'Name':'c" + i + "','ServiceID':'busy','TTL':'1h'}"),
                            threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdownNow();
        }

        assertThat(client.fetchInstance("busy/instances/busy").get("metadata")).hasSize(160);
        assertThat(client.fetchInstance("busy/instances/busy").get("checks")).hasSize(6);
    }

    @Test
    void failure_report_does_not_make_a_ttl_check_pass() {
        client.sendExpectingOk(
                "PUT", "/v1/agent/service/register", RegistryClient.consulRegistrationJson("late", "'TTL':'10m'"));

        client.sendExpectingOk("PUT", "/v1/agent/check/fail/service:late");

        assertThat(client.countPassingInstances("late")).isZero();
    }

    @Test
    @Tag("extended")
    void full_store_accepts_health_updates_drains_and_deregistrations_but_no_new_instances() {
        client.sendExpectingOk("PUT", "full/instances/a", "{'host':'h','ttlSeconds':600}");
        client.sendExpectingOk(
                "PUT",
                "/v1/agent/service/register",
                RegistryClient.consulRegistrationJson("dying", "'TTL':'2s','Status':'passing'"));
        setNoSpaceAlarm(AlarmRequest.AlarmAction.ACTIVATE);
        try {
            assertThat(client.send("PUT", "full/instances/b", "{'host':'h'}").status())
                    .isEqualTo(507);
            assertThat(client.send("PATCH", "full/instances/a", "{'metadata':{'more':'data'}}")
                            .status())
                    .isEqualTo(507);
            client.sendExpectingOk("PUT", "full/instances/a", "{'host':'i','ttlSeconds':600}");
            client.sendExpectingOk("POST", "full/instances/a/heartbeat", "{'connections':7}");
            client.sendExpectingOk("POST", "full/instances/a/drain");
            client.sendExpectingOk("DELETE", "full/instances/a");
            assertThat(client.hasInstance("full/instances/a")).isFalse();

            eventually(() -> assertThat(client.countPassingInstances("dying")).isZero());
            // Retry, because the short TTL can expire again between the two requests.
            eventually(() -> {
                client.sendExpectingOk("PUT", "/v1/agent/check/pass/service:dying");
                assertThat(client.countPassingInstances("dying")).isEqualTo(1);
            });
            client.sendExpectingOk("DELETE", "dying/instances/dying");
        } finally {
            setNoSpaceAlarm(AlarmRequest.AlarmAction.DEACTIVATE);
        }
    }

    @Test
    void full_store_removes_the_znode_of_a_deregistered_instance_while_others_cannot_be_created() {
        String znode = TreePaths.NODES + "/services/nodes/leaving";
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            client = new RegistryClient(kv.members().get(0));
            client.sendExpectingOk("PUT", "nodes/instances/leaving", "{'host':'h','ttlSeconds':0}");
            client.sendExpectingOk("PUT", "waiting/instances/a", "{'host':'h','ttlSeconds':0,'status':'STARTING'}");
            eventually(() -> assertThat(client.countKeys(znode)).isEqualTo(1));
            setNoSpaceAlarm(AlarmRequest.AlarmAction.ACTIVATE);
            client.sendExpectingOk("PUT", "waiting/instances/a", "{'host':'h','ttlSeconds':0}");

            client.sendExpectingOk("DELETE", "nodes/instances/leaving");

            eventually(() -> assertThat(client.countKeys(znode)).isZero());
        }
    }

    private void setNoSpaceAlarm(AlarmRequest.AlarmAction action) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(action)
                .setAlarm(AlarmType.NOSPACE)
                .build();
        assertThat(client.replica
                        .write(Caller.SERVER, KvCommand.Kind.ALARM, request)
                        .toCompletableFuture()
                        .join()
                        .isError())
                .isFalse();
    }

    @Test
    void events_since_a_time_start_at_the_oldest_history_that_is_kept() {
        client.sendExpectingOk("PUT", "compacted/instances/old", "{'host':'h','ttlSeconds':0}");
        long kept = client.sendExpectingOk("PUT", "compacted/instances/new", "{'host':'h','ttlSeconds':0}")
                .json()
                .get("revision")
                .asLong();
        client.sendExpectingOk("POST", "/v3/kv/compaction", "{'revision':" + kept + "}");

        JsonNode events = client.sendExpectingOk("GET", "/registry/v1/events?service=compacted&from=1h")
                .json();

        assertThat(events.findValuesAsText("id")).containsExactly("new");
        assertThat(events.get("compactedRevision").asLong()).isEqualTo(kept);
        assertThat(client.send("GET", "/registry/v1/events?from=1", "").status())
                .isEqualTo(410);
    }

    @Test
    @Tag("extended")
    void consistent_read_is_answered_while_the_cache_catches_up_from_disk() {
        // One revision of more than 16 MiB does not fit into the watchers' memory.
        TxnRequest.Builder rewrite = TxnRequest.newBuilder();
        for (int i = 0; i < 17; i++) {
            PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("large/" + i));
            client.replica
                    .write(
                            Caller.SERVER,
                            KvCommand.Kind.PUT,
                            put.clone()
                                    .setValue(ByteString.copyFrom(new byte[1 << 20]))
                                    .build())
                    .toCompletableFuture()
                    .join();
            rewrite.addSuccessBuilder().setRequestPut(put.setIgnoreValue(true));
        }
        for (int round = 0; round < 3; round++) {
            CompletableFuture<?> written = client.replica
                    .write(Caller.SERVER, KvCommand.Kind.TXN, rewrite.build())
                    .toCompletableFuture();
            do {
                client.sendExpectingOk("GET", "any?consistent");
            } while (!written.isDone());
        }
    }
}
