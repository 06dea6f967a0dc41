package io.fairlead.examples;

import io.fairlead.client.FairleadClient;
import java.util.function.Consumer;

/** Passes each version of the rules to a listener, until the program is stopped. */
final class Follower {
    private Follower() {}

    static void follow(String endpoints, Consumer<String> listener) throws InterruptedException {
        try (FairleadClient client = FairleadClient.builder("resilience").endpoints(endpoints).build()) {
            client.watchDocument("orders-resilience.json", document -> document.ifPresent(
                    rules -> listener.accept(rules.content())));
            Thread.currentThread().join();
        }
    }
}
