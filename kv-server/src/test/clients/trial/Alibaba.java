package trial;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Arguments: the servers, and the name of a service. */
@SpringBootApplication
public class Alibaba {
    public static void main(String[] arguments) {
        var context = SpringApplication.run(
                Alibaba.class,
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--spring.application.name=" + arguments[1],
                "--spring.config.import=nacos:" + arguments[1] + ".properties",
                "--spring.cloud.nacos.server-addr=" + arguments[0],
                "--spring.cloud.nacos.discovery.ip=127.0.0.1",
                "--spring.cloud.nacos.discovery.port=1");
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        Runnable print = () -> {
            var ports = discovery.getInstances(arguments[1]).stream().map(ServiceInstance::getPort);
            System.out.println("ports " + ports.sorted().toList());
            System.out.println("greeting=" + context.getEnvironment().getProperty("greeting"));
        };
        Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(print, 0, 100, TimeUnit.MILLISECONDS);
    }
}
