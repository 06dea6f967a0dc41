package io.fairlead.server.adapter.consul;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.InstanceKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Maps Consul keys to store keys. Values are stored under a configurable prefix, empty by default, so that etcd clients
 * see the same keys. Attributes that etcd has no field for are stored in companion records under {@code @sys/consul/},
 * which Consul clients do not see.
 *
 * @param keyPrefix the prefix of the values
 */
record KvLayout(String keyPrefix) {
    /** Companion record: {@link ConsulKvSnapshot.LockCount}. */
    static final String LOCK_COUNT = SystemKeys.CONSUL_LOCK_COUNTS;

    /** Companion record: {@link ConsulKvSnapshot.LastWrite}. Written from feature level 2 on. */
    static final String LAST_WRITE = SystemKeys.CONSUL_LAST_WRITES;

    /** Companion record: the id of the session that holds the lock. It is attached to that session's lease. */
    static final String LOCK_HOLDER = SystemKeys.CONSUL_LOCK_HOLDERS;

    /** Companion record that outlives {@link #LOCK_HOLDER} by the lock delay if the session ends. */
    static final String LOCK_DELAY = SystemKeys.CONSUL_LOCK_DELAYS;

    static final List<String> COMPANIONS = List.of(LOCK_COUNT, LAST_WRITE, LOCK_HOLDER, LOCK_DELAY);

    static final String SESSIONS = SystemKeys.CONSUL_SESSIONS;

    /**
     * Followed by the key of a record of the registry and the id of a session that depends on it. The empty record is
     * attached to that session's lease. Written from feature level 2 on.
     */
    static final String BINDINGS = SystemKeys.CONSUL_BINDINGS;

    /**
     * An empty record on each lease of a session that has an owner. An etcd client may renew or revoke a lease if it may
     * write all of its keys, so this one is outside the prefix that roles of the previous release cover.
     */
    static final String LEASE_GUARDS = SystemKeys.CONSUL_LEASE_GUARDS;

    String storeKey(String key) {
        String name = keyPrefix + key;
        if (name.startsWith(SystemKeys.ROOT)) {
            throw new WebException(400, "keys that begin with " + SystemKeys.ROOT + " are reserved for the server");
        }
        return name;
    }

    /** The prefix of the {@link #BINDINGS} to one record. */
    static String bindingsOf(InstanceKey record) {
        return BINDINGS + new String(record.range().from(), StandardCharsets.UTF_8) + "/";
    }

    static ByteString bytes(String name) {
        return ByteString.copyFromUtf8(name);
    }

    static KeyRange single(String name) {
        return KeyRange.of(name.getBytes(StandardCharsets.UTF_8));
    }

    /** The value of a key, or the values of all keys with a prefix. The server's own keys are never included. */
    List<KeyRange> valueRanges(String key, boolean isPrefix) {
        String name = storeKey(key);
        if (!isPrefix) {
            return List.of(single(name));
        }
        KeyRange all = StoreOps.range(name);
        if (!SystemKeys.ROOT.startsWith(name)) {
            return List.of(all);
        }
        KeyRange system = StoreOps.range(SystemKeys.ROOT);
        return List.of(
                // No key is empty, so no permission starts with the empty key.
                KeyRange.between(name.isEmpty() ? new byte[1] : all.from(), system.from()),
                KeyRange.between(system.to() == null ? new byte[0] : system.to(), all.to()));
    }

    /** The parts of {@link #valueRanges} that a user may read. */
    List<KeyRange> readableRanges(String key, boolean isPrefix, Rights rights) {
        return valueRanges(key, isPrefix).stream()
                .flatMap(range -> rights.mayRead(range) ? Stream.of(range) : rights.readable(range).stream())
                .toList();
    }

    /** Whether a user may read every key with a prefix. */
    boolean mayReadTree(String prefix, Rights rights) {
        return valueRanges(prefix, true).stream().allMatch(rights::mayRead);
    }

    /** Whether a user may change the key of a companion record, such as {@link #LOCK_HOLDER}. */
    boolean mayChangeKeyOf(String kind, ByteString companion, Rights rights) {
        KeyRange value = KeyRange.of(
                bytes(keyPrefix).concat(companion.substring(kind.length())).toByteArray());
        return rights.mayRead(value) && rights.mayWrite(value);
    }

    /** The companion records of one kind for a part of {@link #valueRanges}. */
    KeyRange companionRange(String kind, KeyRange values) {
        ByteString prefix = bytes(keyPrefix);
        byte[] from = bytes(kind)
                .concat(ByteString.copyFrom(values.from()).substring(prefix.size()))
                .toByteArray();
        if (values.isSingle()) {
            return KeyRange.of(from);
        }
        byte[] to = values.to();
        return KeyRange.between(
                from,
                to == null || !ByteString.copyFrom(to).startsWith(prefix)
                        ? StoreOps.range(kind).to()
                        : bytes(kind)
                                .concat(ByteString.copyFrom(to).substring(prefix.size()))
                                .toByteArray());
    }

    /** Every change that a user can see is in these ranges: other companion records only change together with the value. */
    List<KeyRange> watchedRanges(String key, boolean isPrefix, Rights rights) {
        return readableRanges(key, isPrefix, rights).stream()
                .flatMap(values -> Stream.of(values, companionRange(LOCK_HOLDER, values)))
                .toList();
    }

    /** One range around {@link #valueRanges}, which names a request in limits and in the audit log. */
    KeyRange requestedRange(String key, boolean isPrefix) {
        return isPrefix ? StoreOps.range(storeKey(key)) : single(storeKey(key));
    }
}
