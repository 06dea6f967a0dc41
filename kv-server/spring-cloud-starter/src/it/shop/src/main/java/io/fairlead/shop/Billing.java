package io.fairlead.shop;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@Configuration
@EnableAutoConfiguration
@RestController
class Billing {
    private final Environment environment;

    Billing(Environment environment) {
        this.environment = environment;
    }

    @GetMapping("/price")
    String price() {
        return environment.getProperty("price");
    }
}
