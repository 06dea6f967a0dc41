package com.example.store;

import io.fairlead.store.Codec;
import io.fairlead.store.Entry;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.StoreMap;
import java.nio.file.Path;

/** Code that the manual quotes in addition to {@link Main}. */
final class Snippets {
    private Snippets() {}

    static FairleadStore fiveLines() {
        FairleadStore store = FairleadStore.builder(Path.of("data"))
                .address("a:7400")
                .peers("a:7400", "b:7400", "c:7400")
                .open();
        StoreMap<String> owners = store.map("owners", Codec.STRING);
        owners.putIfAbsent("order-17", "a");
        try (FencedLock lock = store.lock("billing")) {
            bill(lock.token());
        }
        return store;
    }

    static FairleadStore connect(String token) {
        FairleadStore store = FairleadStore.connect("https://a:2379,https://b:2379,https://c:2379")
                .tls(Path.of("ca.crt"))
                .token(token)
                .namespace("orders")
                .keyPrefix("orders-api")
                .open();
        return store;
    }

    static boolean move(FairleadStore store, StoreMap<String> open, StoreMap<String> shipped) {
        Entry<String> order = open.getEntry("order-17").orElseThrow();
        boolean moved = store.transaction()
                .ifUnchanged(open, order)
                .remove(open, order.key())
                .put(shipped, order.key(), order.value())
                .commit();
        return moved;
    }

    private static void bill(long token) {
        System.out.println("billing with token " + token);
    }
}
