package io.fairlead.bench.peers.jraft;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.rhea.util.Constants;
import com.alipay.sofa.jraft.rhea.util.concurrent.DistributedLock;
import io.fairlead.bench.store.StoreMembers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** RheaKV with one region. As in Fairlead, the Raft log is synced, the database is not, and followers serve reads. */
public final class RheaKvMembers implements StoreMembers {
    private final List<RheaKVStore> stores = new ArrayList<>();

    @Override
    public void start(List<String> addresses, Path directory) {
        for (String address : addresses) {
            PlacementDriverOptions placement = new PlacementDriverOptions();
            placement.setFake(true);
            RheaKVStoreOptions options = new RheaKVStoreOptions();
            options.setInitialServerList(String.join(",", addresses));
            options.setPlacementDriverOptions(placement);
            options.setOnlyLeaderRead(false);
            options.setFailoverRetries(2);
            options.setStoreEngineOptions(engineOptions(address, directory.resolve("member" + stores.size())));
            RheaKVStore store = new DefaultRheaKVStore();
            if (!store.init(options)) {
                throw new IllegalStateException("RheaKV did not start at " + address);
            }
            stores.add(store);
        }
        stores.forEach(store -> store.getPlacementDriverClient().getLeader(Constants.DEFAULT_REGION_ID, true, 60_000));
    }

    private static StoreEngineOptions engineOptions(String address, Path directory) {
        RocksDBOptions database = new RocksDBOptions();
        database.setDbPath(directory.resolve("database").toString());
        database.setSync(false);
        database.setOpenStatisticsCollector(false);
        StoreEngineOptions engine = new StoreEngineOptions();
        engine.setRocksDBOptions(database);
        engine.setRaftDataPath(directory.resolve("log").toString());
        engine.setServerAddress(JRaftUtils.getEndPoint(address));
        return engine;
    }

    @Override
    public void put(int member, String key, byte[] value) {
        if (!stores.get(member).bPut(key, value)) {
            throw new IllegalStateException("RheaKV did not store " + key);
        }
    }

    @Override
    public byte[] get(int member, String key) {
        return Objects.requireNonNull(stores.get(member).bGet(key, true));
    }

    @Override
    public long lockAndUnlock(int member, String name) {
        DistributedLock<byte[]> lock = stores.get(member).getDistributedLock(name, 10, TimeUnit.SECONDS);
        if (!lock.tryLock(30, TimeUnit.SECONDS)) {
            throw new IllegalStateException("RheaKV did not grant " + name);
        }
        long token = lock.getFencingToken();
        lock.unlock();
        return token;
    }

    @Override
    public void stop() {
        stores.forEach(RheaKVStore::shutdown);
    }
}
