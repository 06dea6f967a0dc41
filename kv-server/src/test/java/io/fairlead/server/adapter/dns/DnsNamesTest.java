package io.fairlead.server.adapter.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;

/** Tests Consul-style DNS names and the size limits of UDP responses. */
class DnsNamesTest {
    private static EmbeddedKv kv;
    private static HttpTester http;
    private static DnsTester dns;

    @BeforeAll
    static void startClusterWithServices() {
        kv = EmbeddedKv.builder().options("--consul-datacenter=east").start();
        http = AdapterSupport.httpClientFor(kv.members().get(0));
        dns = new DnsTester(kv.members().get(0));
        registerWithAgent(http, "'Name':'web','ID':'a','Address':'192.0.2.1','Port':80,'Tags':['v1','Blue','x.y']");
        registerWithAgent(
                http,
                "'Name':'web','ID':'b','Address':'192.0.2.2','Port':81,'Weights':{'Passing':10,'Warning':2},'Check':{'TTL':'1h'}");
        putJsonExpectingOk(http, "agent/check/warn/service:b", "");
        registerWithAgent(http, "'Name':'web','ID':'c','Address':'192.0.2.3','Tags':['down'],'Check':{'TTL':'1h'}");
        registerWithAgent(http, "'Name':'web','ID':'d','Address':'2001:db8::1','Port':83");
        registerWithAgent(http, "'Name':'v1.web','Address':'192.0.2.66'");
        registerWithAgent(http, "'Name':'_tcp','Address':'192.0.2.67','Tags':['_web']");
        registerWithAgent(http, "'Name':'db','Address':'db.example.org','Port':5432");
        registerWithAgent(http, "'Name':'alias','Address':'blue.web.service.consul'");
        registerWithAgent(http, "'Name':'loop','Address':'loop.service.consul'");
        registerInCatalog("'Node':'Rack1.example','ID':'40e4a748-2192-161a-0510-9bf59fe950b5','Address':'203.0.113.1',"
                + "'NodeMeta':{'env':'prod','rfc1035-note':'plain text'},'Check':{'Name':'disk','Status':'warning'},"
                + "'Service':{'Service':'cache','Port':6379,'Weights':{'Passing':5,'Warning':0}}");
        registerInCatalog("'Node':'broken','Address':'203.0.113.2','Check':{'Name':'disk','Status':'critical'},"
                + "'Service':{'Service':'cache','Port':6379}");
        registerInCatalog("'Node':'six','Address':'2001:db8::6'");
        registerInCatalog("'Node':'hosted','Address':'host.example.org'");
        AdapterSupport.registerInstance(http, "web", "a?namespace=Prod_1.eu", "'host':'192.0.2.71','port':80");
        AdapterSupport.registerInstance(
                http, "web", "a?namespace=Prod_1.eu&group=SHOP.v2", "'host':'192.0.2.72','port':80");
        AdapterSupport.registerInstance(http, "web", "a?group=caf%C3%A9", "'host':'192.0.2.73','port':80");
        for (int i = 0; i < 40; i++) {
            AdapterSupport.registerInstance(http, "many", "i" + i, "'host':'198.51.100." + i + "','port':80");
        }
    }

    @AfterAll
    static void stopCluster() {
        kv.close();
    }

    private static void registerWithAgent(HttpTester http, String fields) {
        putJsonExpectingOk(http, "agent/service/register", "{" + fields + "}");
    }

    private static void registerInCatalog(String fields) {
        putJsonExpectingOk(http, "catalog/register", "{" + fields + "}");
    }

    private static void putJsonExpectingOk(HttpTester http, String path, String body) {
        HttpTester.HttpResult response = http.send("PUT", "/v1/" + path, body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web.service.consul            | A     | 192.0.2.1; 192.0.2.2
            WEB.Service.East.Consul       | A     | 192.0.2.1; 192.0.2.2
            web.service.consul            | AAAA  | 2001:db8:0:0:0:0:0:1
            web.service.consul            | MX    | NOERROR
            web.service.west.consul       | A     | SERVFAIL
            web.service.east.dc.consul    | A     | 192.0.2.1; 192.0.2.2
            v1.web.service.default.ns.consul | A  | 192.0.2.1
            web.service.prod_1.eu.ns.consul  | A  | 192.0.2.71
            _web._tcp.prod_1.eu.ns.consul    | SRV | 1 1 80 c0000247.addr.east.consul.
            web.service.prod_1.eu.ns.default.ap.east.dc.consul | A | 192.0.2.71
            web.service.prod_1.eu.ns.west.dc.consul            | A | SERVFAIL
            web.service.shop.v2.group.Prod_1.eu.ns.east.consul | A | 192.0.2.72
            web.service.shop.group.v2.prod_1.eu.ns.consul      | A | NXDOMAIN
            web.shop.v2.prod_1.eu.fairlead                     | A | 192.0.2.72
            web.caf\\195\\169.public.fairlead                  | A | 192.0.2.73
            web.service.a.b.consul        | A     | NXDOMAIN
            v1.web.service.consul         | A     | 192.0.2.1
            blue.web.service.east.consul  | A     | 192.0.2.1
            x.y.web.service.consul        | A     | 192.0.2.1
            down.web.service.consul       | A     | NXDOMAIN
            absent.service.consul         | A     | NXDOMAIN
            _web._v1.service.consul       | SRV   | 1 1 80 c0000201.addr.east.consul.
            _web._v1.east.consul          | SRV   | 1 1 80 c0000201.addr.east.consul.
            _web._tcp.service.consul      | A     | 192.0.2.1; 192.0.2.2
            _web._tcp.consul              | A     | 192.0.2.1; 192.0.2.2
            _web._udp.service.consul      | SRV   | NXDOMAIN
            web._v1.consul                | SRV   | NXDOMAIN
            c0000201.addr.east.consul     | A     | 192.0.2.1
            db.service.consul             | A     | db.example.org.
            db.service.consul             | SRV   | 1 1 5432 db.example.org.
            alias.service.consul          | A     | 192.0.2.1; blue.web.service.consul.
            loop.service.consul           | A     | loop.service.consul.
            cache.service.consul          | SRV   | 1 0 6379 Rack1.example.node.east.consul.
            rack1.example.node.consul     | A     | 203.0.113.1
            rack1.example.node.east.consul| TXT   | env=prod; plain text
            broken.node.consul            | A     | 203.0.113.2
            six.node.consul               | A     | NOERROR
            six.node.consul               | AAAA  | 2001:db8:0:0:0:0:0:6
            hosted.node.consul            | A     | host.example.org.
            2.113.0.203.in-addr.arpa      | PTR   | broken.node.east.consul.
            1.2.0.192.in-addr.arpa        | PTR   | web.service.east.consul.
            absent.node.consul            | A     | NXDOMAIN
            web.query.consul              | A     | NXDOMAIN
            consul.service.consul         | A     | 127.0.0.1
            1.100.51.198.in-addr.arpa     | PTR   | 198.51.100.1.node.east.consul.
            198.51.100.1.node.consul      | A     | 198.51.100.1
            99.2.0.192.in-addr.arpa       | PTR   | REFUSED
            x.2.0.192.in-addr.arpa        | PTR   | REFUSED
            192.in-addr.arpa              | PTR   | REFUSED
            fairlead                      | NS    | 7f000001.addr.fairlead.
            """)
    void name_resolves_to_the_expected_records(String name, String type, String expected) throws IOException {
        assertThat(dns.resolveAsText(name, type)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"web.service.consul", "web.public.fairlead"})
    void instance_in_the_warning_state_has_its_warning_weight(String name) throws IOException {
        assertThat(dns.resolveAsText(name, "SRV")).contains("1 2 81 c0000202.addr.");
    }

    @Test
    void node_is_found_by_its_id_and_its_ipv6_address() throws IOException {
        assertThat(dns.resolveAsText("40e4a748-2192-161a-0510-9bf59fe950b5.node.consul", "A"))
                .isEqualTo("203.0.113.1");
        assertThat(dns.resolveAsText(ReverseMap.fromAddress("2001:db8::6").toString(), "PTR"))
                .isEqualTo("six.node.east.consul.");
    }

    @Test
    void srv_response_has_the_address_and_metadata_of_the_node() throws IOException {
        assertThat(DnsTester.formatSection(dns.query("cache.service.consul", "SRV", null), Section.ADDITIONAL))
                .isEqualTo("203.0.113.1; env=prod; plain text");
    }

    @Test
    void operators_lower_weight_also_applies_in_the_warning_state() throws IOException {
        registerWithAgent(
                http,
                "'Name':'canary','Address':'192.0.2.30','Port':80,'Weights':{'Passing':9,'Warning':5},'Check':{'TTL':'1h','Status':'warning'}");
        assertThat(http.send("PATCH", "/registry/v1/services/canary/instances/canary", "{\"weight\":2}")
                        .status())
                .isEqualTo(200);

        assertThat(dns.resolveAsText("canary.service.consul", "SRV")).startsWith("1 2 80 ");
    }

    @Test
    void members_are_the_name_servers() throws IOException {
        Message response = dns.query("consul", "NS", null);

        assertThat(DnsTester.formatSection(response, Section.ANSWER))
                .isEqualTo(kv.members().get(0).name() + ".node.east.consul.");
        assertThat(DnsTester.formatSection(response, Section.ADDITIONAL)).isEqualTo("127.0.0.1");
        assertThat(dns.resolveAsText("consul", "SOA")).startsWith("ns.consul. hostmaster.consul. ");
        assertThat(DnsTester.formatSection(dns.query("absent.service.consul", "A", null), Section.AUTHORITY))
                .startsWith("ns.consul. ");
    }

    @ParameterizedTest
    @CsvSource({
        "many.public.fairlead, SRV, 8192, 40, false",
        "many.public.fairlead, SRV, 1232, 28, true",
        "many.public.fairlead, SRV, 0, 11, true",
        "many.public.fairlead, A, 0, 29, true",
        "many.public.fairlead, A, 100, 28, true",
        "many.service.consul, SRV, 8192, 40, false",
        "many.service.consul, A, 0, 29, false"
    })
    void udp_response_has_as_many_records_as_fit(
            String name, String type, int offered, int records, boolean isTruncated) throws IOException {
        Message response = dns.query(name, type, offered == 0 ? null : new OPTRecord(offered, 0, 0));

        assertThat(response.getSection(Section.ANSWER)).hasSize(records);
        assertThat(response.getHeader().getFlag(Flags.TC)).isEqualTo(isTruncated);
        assertThat(response.getOPT() != null).isEqualTo(offered != 0);
    }

    @Test
    void no_response_exceeds_the_offered_size_or_loses_answers_to_additional_records() throws IOException {
        for (int offered = 1_700; offered < 1_800; offered++) {
            Message response = dns.query("many.public.fairlead", "SRV", new OPTRecord(offered, 0, 0));

            assertThat(response.numBytes()).isBetween(offered - 42, offered);
            assertThat(response.getSection(Section.ANSWER)).hasSize(Math.min(40, (offered - 49) / 42));
        }
    }

    @Test
    void unknown_edns_version_gets_badvers() throws IOException {
        Message response = dns.query("web.service.consul", "A", new OPTRecord(1232, 0, 1));

        assertThat(response.getRcode()).isEqualTo(Rcode.BADVERS);
        assertThat(response.getOPT().getVersion()).isZero();
        assertThat(response.getSection(Section.ANSWER)).isEmpty();
    }

    @Test
    @Tag("extended")
    void permissions_filter_consul_names() throws IOException {
        try (EmbeddedKv secured = EmbeddedKv.builder()
                .options("--dns-user=app", "--dns-consul-truncate")
                .start()) {
            EmbeddedMember member = secured.members().get(0);
            HttpTester api = AdapterSupport.httpClientFor(member);
            for (int i = 0; i < 70; i++) {
                registerWithAgent(
                        api, "'Name':'open','ID':'i" + i + "','Address':'198.51.100." + i + "','Tags':['t" + i + "']");
            }
            putJsonExpectingOk(
                    api,
                    "catalog/register",
                    "{'Node':'vault','Address':'192.0.2.9','Service':{'Service':'secret','Address':'192.0.2.8'}}");
            DnsTester client = new DnsTester(member);
            assertThat(client.resolveAsText("secret.service.consul", "A")).isEqualTo("192.0.2.8");

            AdapterSupport.enableAuthentication(api, "@sys/registry/instances/public/DEFAULT_GROUP/open/");

            assertThat(client.resolveAsText("t7.open.service.consul", "A")).isEqualTo("198.51.100.7");
            assertThat(client.query("open.service.consul", "A", null)
                            .getHeader()
                            .getFlag(Flags.TC))
                    .isTrue();
            assertThat(client.resolveAsText("secret.service.consul", "A")).isEqualTo("NXDOMAIN");
            assertThat(client.resolveAsText("vault.node.consul", "A")).isEqualTo("NXDOMAIN");
            assertThat(client.resolveAsText("8.2.0.192.in-addr.arpa", "PTR")).isEqualTo("REFUSED");
            assertThat(client.resolveAsText("9.2.0.192.in-addr.arpa", "PTR")).isEqualTo("REFUSED");
        }
    }
}
