package io.fairlead.server.adapter.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that the Nacos client authenticates and is limited to its user's permissions. */
@ExtendWith(NacosClientSettings.class)
@Tag("extended")
class NacosUsersTest {
    @Test
    void registration_that_was_denied_is_not_kept_alive() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AdapterSupport.enableAuthentication(http, "@sys/registry/instances/public/DEFAULT_GROUP/own/");
            Properties properties = new Properties();
            properties.putAll(Map.of("serverAddr", "127.0.0.1:" + member.port(), "username", "app", "password", "app"));
            NamingService naming = NacosFactory.createNamingService(properties);
            String root = "&username=root&password=root";
            try {
                AdapterSupport.eventually(() -> naming.registerInstance("own", "192.0.2.1", 80));
                assertThatThrownBy(() -> naming.registerInstance("foreign", "192.0.2.1", 80))
                        .isInstanceOf(NacosException.class)
                        .hasMessageContaining("permission denied");

                // Once the deleted instance reappears, the member has renewed all registrations of this connection.
                assertThat(http.send("DELETE", "/nacos/v1/ns/instance?serviceName=own&ip=192.0.2.1&port=80" + root)
                                .body())
                        .isEqualTo("ok");
                AdapterSupport.eventually(
                        () -> assertThat(naming.getAllInstances("own", false)).hasSize(1));

                assertThat(http.send("GET", "/nacos/v1/ns/service/list?pageNo=1" + root)
                                .body())
                        .isEqualTo("{\"count\":1,\"doms\":[\"own\"]}");
                assertThat(http.send("POST", "/nacos/v1/auth/login", "username=app&password=wrong")
                                .status())
                        .isEqualTo(403);
            } finally {
                naming.shutDown();
            }
        }
    }
}
