package trial;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.config.server.EnableConfigServer;

/** Spring Cloud Config Server, as the reference for Fairlead's responses. */
@EnableAutoConfiguration
@EnableConfigServer
public class ConfigServer {
    public static void main(String[] args) {
        var context = SpringApplication.run(ConfigServer.class, args);
        System.out.println("port " + context.getEnvironment().getProperty("local.server.port"));
    }
}
