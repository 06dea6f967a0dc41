package trial;

import java.util.List;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.AbstractAutoServiceRegistration;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** One of three services that call each other. Arguments: its number, the registry's kind and port, and its own port. */
@EnableAutoConfiguration
@RestController
public class SpringCycle {
    @Bean
    @LoadBalanced
    RestTemplate client() {
        return new RestTemplate();
    }

    @GetMapping("/call")
    String call() {
        return CycleLoad.serve();
    }

    @GetMapping("/actuator/health")
    String health() {
        return "UP";
    }

    public static void main(String[] arguments) throws Exception {
        var application = new SpringApplicationBuilder(SpringCycle.class).properties(
                "spring.application.name=spring-" + arguments[0],
                "server.address=127.0.0.1",
                "server.port=" + arguments[3],
                "logging.level.root=error",
                "spring.cloud.loadbalancer.cache.ttl=1s",
                "spring.cloud.loadbalancer.retry.enabled=false",
                "spring.cloud.consul.host=127.0.0.1",
                "spring.cloud.consul.port=" + arguments[2],
                "spring.cloud.consul.discovery.hostname=127.0.0.1",
                "spring.cloud.consul.discovery.query-passing=true",
                "spring.cloud.zookeeper.connect-string=127.0.0.1:" + arguments[2],
                "spring.cloud.zookeeper.discovery.instance-host=127.0.0.1",
                "spring.cloud.nacos.server-addr=127.0.0.1:" + arguments[2],
                "spring.cloud.nacos.discovery.ip=127.0.0.1");
        for (String client : List.of("consul", "zookeeper", "nacos.discovery")) {
            application.properties("spring.cloud." + client + ".enabled=" + client.startsWith(arguments[1]));
        }
        var context = application.run();
        RestTemplate client = context.getBean(RestTemplate.class);
        String next = "http://spring-" + (Integer.parseInt(arguments[0]) + 1) % 3 + "/call";
        CycleLoad.run(() -> client.getForObject(next, String.class));
        // As with one registry, callers need time to notice the deregistration.
        context.getBean(AbstractAutoServiceRegistration.class).stop();
        Thread.sleep(8_000);
        CycleLoad.exit();
    }
}
