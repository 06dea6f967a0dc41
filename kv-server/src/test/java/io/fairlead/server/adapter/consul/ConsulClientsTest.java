package io.fairlead.server.adapter.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.ConsulRawClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.Response;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.catalog.CatalogServicesRequest;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import com.ecwid.consul.v1.health.model.HealthService;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.consul.CheckOptions;
import io.vertx.ext.consul.ConsulClientOptions;
import io.vertx.ext.consul.ServiceEntry;
import io.vertx.ext.consul.ServiceEntryList;
import io.vertx.ext.consul.ServiceOptions;
import io.vertx.ext.consul.TxnKVOperation;
import io.vertx.ext.consul.TxnKVVerb;
import io.vertx.ext.consul.TxnRequest;
import io.vertx.ext.consul.TxnResponse;
import io.vertx.ext.consul.Watch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests unmodified Consul clients for the JVM, including during a leader failure. */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
class ConsulClientsTest {
    private static ConsulClient newConsulClient(EmbeddedMember member) {
        return new ConsulClient(
                new ConsulRawClient("127.0.0.1", member.endpoint().getPort()));
    }

    private static EmbeddedMember findFollower(EmbeddedKv kv) {
        return AdapterSupport.otherRunningMember(kv, AdapterSupport.awaitLeader(kv));
    }

    private static List<String> fetchPassingAddresses(ConsulClient client, String service) {
        Response<List<HealthService>> found = client.getHealthServices(
                service,
                HealthServicesRequest.newBuilder()
                        .setPassing(true)
                        .setQueryParams(QueryParams.DEFAULT)
                        .build());
        return found.getValue().stream()
                .map(health -> health.getService().getAddress() + ":"
                        + health.getService().getPort())
                .toList();
    }

    @Test
    @Tag("extended")
    void consul_api_client_keeps_its_service_keys_and_lock_after_failover(EmbeddedKv kv) {
        EmbeddedMember member = findFollower(kv);
        ConsulClient client = newConsulClient(member);
        NewService service = new NewService();
        service.setName("orders");
        service.setId("orders-1");
        service.setAddress("10.0.0.1");
        service.setPort(8080);
        service.setTags(List.of("v1"));
        NewService.Check check = new NewService.Check();
        check.setTtl("600s");
        service.setCheck(check);
        client.agentServiceRegister(service);
        client.agentCheckPass("service:orders-1");
        client.setKVValue("config/orders", "{\"a\": 1}");
        NewSession session = new NewSession();
        session.setTtl("600s");
        String holder = client.sessionCreate(session, QueryParams.DEFAULT).getValue();
        PutParams lock = new PutParams();
        lock.setAcquireSession(holder);
        assertThat(client.setKVValue("locks/orders", "1", lock).getValue()).isTrue();

        AdapterSupport.killLeaderOtherThan(kv, member);

        Awaitility.await("the remaining members serve requests")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> fetchPassingAddresses(client, "orders").equals(List.of("10.0.0.1:8080")));
        client.agentCheckPass("service:orders-1");
        assertThat(client.getKVValue("config/orders").getValue().getDecodedValue())
                .isEqualTo("{\"a\": 1}");
        assertThat(client.getKVValue("locks/orders").getValue().getSession()).isEqualTo(holder);
        assertThat(client.renewSession(holder, QueryParams.DEFAULT).getValue().getId())
                .isEqualTo(holder);
        assertThat(client.getCatalogServices(CatalogServicesRequest.newBuilder().build())
                        .getValue())
                .containsKey("orders");
        client.agentServiceDeregister("orders-1");
        assertThat(fetchPassingAddresses(client, "orders")).isEmpty();
    }

    private static <T> T awaitResult(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void vertx_client_watches_a_service_and_runs_a_transaction(EmbeddedKv kv) throws Exception {
        Vertx vertx = Vertx.vertx();
        ConsulClientOptions options = new ConsulClientOptions()
                .setHost("127.0.0.1")
                .setPort(findFollower(kv).endpoint().getPort());
        io.vertx.ext.consul.ConsulClient client = io.vertx.ext.consul.ConsulClient.create(vertx, options);
        BlockingQueue<List<String>> seen = new LinkedBlockingQueue<>();
        Watch<ServiceEntryList> watch = Watch.service("carts", vertx, options)
                .setHandler(result -> {
                    if (result.nextResult() != null) {
                        seen.add(result.nextResult().getList().stream()
                                .map(ServiceEntry::getService)
                                .map(service -> service.getId())
                                .toList());
                    }
                })
                .start();
        try {
            awaitResult(client.registerService(new ServiceOptions()
                    .setName("carts")
                    .setId("carts-1")
                    .setAddress("10.0.0.2")
                    .setPort(80)
                    .setCheckOptions(new CheckOptions().setTtl("600s"))));
            awaitResult(client.passCheck("service:carts-1"));

            Awaitility.await("the watch reports the instance")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> List.of("carts-1").equals(seen.poll()));
            assertThat(awaitResult(client.healthServiceNodes("carts", true)).getList())
                    .hasSize(1);

            TxnResponse done = awaitResult(client.transaction(new TxnRequest()
                    .addOperation(new TxnKVOperation()
                            .setKey("carts/limit")
                            .setValue("5")
                            .setType(TxnKVVerb.SET))
                    .addOperation(new TxnKVOperation().setKey("carts/limit").setType(TxnKVVerb.GET))));
            assertThat(done.getErrors()).isEmpty();
            assertThat(awaitResult(client.getValue("carts/limit")).getValue()).isEqualTo("5");
        } finally {
            watch.stop();
            awaitResult(client.deregisterService("carts-1"));
            client.close();
            awaitResult(vertx.close());
        }
    }
}
