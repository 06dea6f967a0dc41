package io.fairlead.server.adapter.dns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.DocumentationShell;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the DNS adapter with {@code dig}. */
@KvCluster
@Tag("extended")
class DnsAdapterTest {
    private static String runDig(EmbeddedMember member, String question) throws Exception {
        DocumentationShell.assumeInstalled("dig");
        Process dig = new ProcessBuilder(
                        ("dig +time=30 @127.0.0.1 -p " + member.dns().getPort() + " " + question).split(" ", -1))
                .redirectErrorStream(true)
                .start();
        return new String(dig.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void service_name_resolves_to_its_healthy_instances(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = kv.members().get(0);
        HttpTester http = AdapterSupport.httpClientFor(member);
        AdapterSupport.registerInstance(
                http, "orders", "a", "'host':'192.0.2.1','port':80,'weight':3,'metadata':{'note':'a\\\\9'}");
        AdapterSupport.registerInstance(http, "orders", "b", "'host':'2001:db8::1','port':81");
        AdapterSupport.registerInstance(http, "orders", "c", "'host':'192.0.2.3','port':82,'status':'DOWN'");
        AdapterSupport.registerInstance(http, "named", "a", "'host':'db.example.org','port':5432");

        assertThat(runDig(member, "+short ORDERS.public.fairlead")).isEqualTo("192.0.2.1\n");
        assertThat(runDig(member, "+short orders.public.fairlead AAAA")).isEqualTo("2001:db8::1\n");
        assertThat(runDig(member, "+short _orders._tcp.public.fairlead SRV"))
                .hasLineCount(2)
                .contains("1 3 80 c0000201.addr.fairlead.");
        assertThat(runDig(member, "+short c0000201.addr.fairlead")).isEqualTo("192.0.2.1\n");
        assertThat(runDig(member, "+short orders.public.fairlead TXT"))
                .contains("\"id=a\" \"host=192.0.2.1\" \"port=80\" \"note=a\\\\9\"");
        assertThat(runDig(member, "+short named.public.fairlead")).isEqualTo("db.example.org.\n");
        assertThat(runDig(member, "public.fairlead")).contains("status: NOERROR", "ANSWER: 0");
        assertThat(runDig(member, "nobody.public.fairlead")).contains("status: NXDOMAIN", "SOA");
        assertThat(runDig(member, "example.org")).contains("status: REFUSED");
    }

    @Test
    void large_response_is_truncated_and_retried_over_tcp(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = kv.members().get(0);
        HttpTester http = AdapterSupport.httpClientFor(member);
        for (int i = 0; i < 100; i++) {
            AdapterSupport.registerInstance(http, "many", "i" + i, "'host':'192.0.2." + i + "','port':80");
        }
        assertThat(runDig(member, "many.public.fairlead SRV"))
                .contains("Truncated, retrying in TCP mode", "ANSWER: 100");
    }

    @Test
    void instance_with_higher_weight_is_listed_first_more_often(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = kv.members().get(0);
        AdapterSupport.registerInstance(
                AdapterSupport.httpClientFor(member), "uneven", "a", "'host':'192.0.2.1','weight':1");
        AdapterSupport.registerInstance(
                AdapterSupport.httpClientFor(member), "uneven", "b", "'host':'192.0.2.2','weight':4");
        List<String> lines = runDig(member, "+short" + " uneven.public.fairlead".repeat(300))
                .lines()
                .toList();
        // The expected count is 240, with a standard deviation of 7.
        assertThat(IntStream.range(0, 300)
                        .filter(i -> lines.get(2 * i).equals("192.0.2.2"))
                        .count())
                .isBetween(195L, 285L);
    }

    @ParameterizedTest
    @CsvSource({"app,NXDOMAIN", "nobody,REFUSED"})
    void queries_use_the_permissions_of_the_dns_user(String user, String status) throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().options("--dns-user=" + user).start()) {
            AdapterSupport.enableAuthentication(
                    AdapterSupport.httpClientFor(kv.members().get(0)), "@sys/registry/");
            assertThat(runDig(kv.members().get(0), "orders.public.fairlead")).contains("status: " + status);
        }
    }
}
