package com.example.orders;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootApplication
public class Orders {
    public static void main(String[] arguments) {
        SpringApplication.run(Orders.class, arguments);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balancedClient() {
        return RestClient.builder();
    }

    @RestController
    static class Quotes {
        private final RestClient pricing;

        Quotes(RestClient.Builder builder) {
            pricing = builder.baseUrl("http://pricing").build();
        }

        @GetMapping("/orders/{count}")
        String quote(@PathVariable int count) {
            int price = pricing.get().uri("/price").retrieve().body(Integer.class);
            return count + " for " + count * price + "\n";
        }
    }
}
