package com.example.pricing;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
public class Pricing {
    public static void main(String[] arguments) {
        SpringApplication.run(Pricing.class, arguments);
    }

    @RestController
    @RefreshScope
    static class Prices {
        @Value("${price}")
        private int price;

        @GetMapping("/price")
        int price() {
            return price;
        }
    }
}
