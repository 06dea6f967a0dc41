package io.fairlead.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

class AotTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    public static class Application {
        public static void main(String[] arguments) {
            SpringApplication.run(Application.class, arguments);
        }
    }

    @Test
    void the_generated_code_compiles(@TempDir Path output) throws Exception {
        String directory = output.toString();
        SpringApplicationAotProcessor.main(new String[] {
            Application.class.getName(),
            directory,
            directory,
            directory,
            "io.fairlead",
            "aot",
            "--spring.main.web-application-type=none",
            "--spring.cloud.gateway.server.webflux.enabled=false",
            "--spring.cloud.refresh.enabled=false",
            "--spring.cloud.loadbalancer.eager-load.clients=billing"
        });

        try (Stream<Path> files = Files.walk(output)) {
            String[] arguments = Stream.concat(
                            Stream.of(
                                    "-proc:none",
                                    "-cp",
                                    directory + File.pathSeparator + System.getProperty("java.class.path")),
                            files.map(Path::toString).filter(file -> file.endsWith(".java")))
                    .toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .isZero();
        }
    }
}
