package io.fairlead.server.adapter;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests that all protocol adapters share one service registry. */
@KvCluster
class SharedRegistryTest {
    @Test
    void instance_registered_through_one_protocol_is_visible_in_all(EmbeddedKv kv) throws Exception {
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
        AdapterSupport.registerInstance(http, "shop", "192.0.2.1", "'host':'192.0.2.1','port':80");
        http.send(
                "POST",
                "/eureka/apps/SHOP",
                "{'instance':{'app':'SHOP','instanceId':'192.0.2.2','hostName':'two','ipAddr':'192.0.2.2','port':80,'dataCenterInfo':{'name':'MyOwn'}}}"
                        .replace('\'', '"'));
        http.send(
                "PUT",
                "/v1/agent/service/register",
                "{\"Name\":\"shop\",\"ID\":\"192.0.2.3\",\"Address\":\"192.0.2.3\",\"Port\":80}");
        http.send(
                "POST",
                "/nacos/v1/ns/instance?serviceName=shop&ip=192.0.2.4&port=80"
                        + "&metadata=preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000");
        http.send("POST", "/znodes/v1/services/shop/192.0.2.5", "{\"address\":\"192.0.2.5\",\"port\":80}");
        List<String> all =
                IntStream.rangeClosed(1, 5).mapToObj(i -> "192.0.2." + i).toList();

        for (String path : List.of(
                "/registry/v1/services/shop",
                "/eureka/apps/SHOP",
                "/v1/health/service/shop?passing",
                "/nacos/v1/ns/instance/list?serviceName=shop&healthyOnly=true",
                "/znodes/v1/services/shop?view=children")) {
            eventually(() -> assertThat(http.send("GET", path).body()).as(path).contains(all));
        }
        Message query = Message.newQuery(
                org.xbill.DNS.Record.newRecord(Name.fromString("shop.public.fairlead."), Type.A, DClass.IN));
        SimpleResolver resolver = new SimpleResolver(kv.members().get(0).dns());
        resolver.setTimeout(Duration.ofSeconds(60));
        assertThat(resolver.send(query).sectionToString(Section.ANSWER)).contains(all);
    }
}
