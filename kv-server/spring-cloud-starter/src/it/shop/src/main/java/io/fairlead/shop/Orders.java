package io.fairlead.shop;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@Configuration
@EnableAutoConfiguration
@EnableFeignClients
@RestController
class Orders {
    private final Prices prices;

    @FeignClient("billing")
    interface Prices {
        @GetMapping("/price")
        String price();
    }

    Orders(Prices prices) {
        this.prices = prices;
    }

    @GetMapping("/quote")
    String quote() {
        return prices.price();
    }
}
