package io.fairlead.bench.store;

import java.nio.file.Path;
import java.util.List;

/** A cluster of an embedded store, with all members in this JVM. Members are numbered from 0. */
public interface StoreMembers {
    /** Starts one member for each loopback address, and waits until all serve requests. */
    void start(List<String> addresses, Path directory) throws Exception;

    void put(int member, String key, byte[] value);

    /** Reads an existing key linearizably. */
    byte[] get(int member, String key);

    /** Acquires and releases a free lock, and returns its fencing token. */
    long lockAndUnlock(int member, String name);

    void stop();
}
