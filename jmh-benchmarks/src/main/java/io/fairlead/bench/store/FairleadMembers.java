package io.fairlead.bench.store;

import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.StoreMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** {@code fairlead-store} with its default settings. */
public final class FairleadMembers implements StoreMembers {
    private final List<FairleadStore> stores = new ArrayList<>();
    private final List<StoreMap<byte[]>> maps = new ArrayList<>();

    @Override
    public void start(List<String> addresses, Path directory) {
        for (String address : addresses) {
            FairleadStore store = FairleadStore.builder(directory.resolve("member" + stores.size()))
                    .address(address)
                    .peers(addresses)
                    .open();
            stores.add(store);
            maps.add(store.map("values", Codec.BYTES));
        }
        stores.forEach(store -> store.awaitReady(Duration.ofMinutes(1)));
    }

    @Override
    public void put(int member, String key, byte[] value) {
        maps.get(member).put(key, value);
    }

    @Override
    public byte[] get(int member, String key) {
        return maps.get(member).get(key).orElseThrow();
    }

    @Override
    public long lockAndUnlock(int member, String name) {
        try (FencedLock lock = stores.get(member).lock(name)) {
            return lock.token();
        }
    }

    @Override
    public void stop() {
        stores.forEach(FairleadStore::close);
    }
}
