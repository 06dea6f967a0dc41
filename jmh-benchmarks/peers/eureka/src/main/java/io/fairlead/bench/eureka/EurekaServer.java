package io.fairlead.bench.eureka;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;

/** The Eureka server that {@code bench compare --peer eureka} measures. */
@SpringBootApplication
@EnableEurekaServer
public class EurekaServer {

    public static void main(String[] arguments) {
        SpringApplication.run(EurekaServer.class, arguments);
    }
}
