package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.server.replica.StoreOps;
import org.jspecify.annotations.Nullable;

/**
 * The two keys of one instance. Its overrides are part of its record, and are also kept in a key without a lease: the record is deleted
 * when the instance expires, and the overrides must be there when it registers again.
 *
 * @param key which instance
 * @param registered its record; null if there is none
 * @param isMalformed whether that is only a placeholder, because an etcd client has put something else there
 * @param ownsLease whether the record has a lease that the registry has granted
 * @param retained the copy of its overrides
 * @param retainedRevision when that copy was written; 0 if there is none
 * @param secrets the headers and bodies of its checks
 */
record StoredInstance(
        InstanceKey key,
        @Nullable RegisteredInstance registered,
        boolean isMalformed,
        boolean ownsLease,
        Overrides retained,
        long retainedRevision,
        CheckSecrets secrets) {
    /** The prefix of the keys of retained overrides. */
    static final String OVERRIDES_PREFIX = SystemKeys.INSTANCE_OVERRIDES;

    /** The state of an instance that has neither key. */
    static StoredInstance absent(InstanceKey key) {
        return new StoredInstance(key, null, false, false, Overrides.NONE, 0, CheckSecrets.NONE);
    }

    /** Reads both keys. They can be of different revisions; a write compares both. */
    static StoredInstance read(KvStore store, InstanceKey key) {
        KeyValue record = get(store, InstanceKey.KEY_PREFIX + key.path());
        KeyValue retained = get(store, OVERRIDES_PREFIX + key.path());
        RegisteredInstance valid = record == null ? null : InstanceLoader.readOrSkip(record);
        return new StoredInstance(
                key,
                record == null || valid != null ? valid : placeholder(key, record),
                record != null && valid == null,
                record != null && InstanceLeases.isOwn(store, key, record.getLease()),
                retained == null ? Overrides.NONE : InstanceJson.readOverrides(retained),
                retained == null ? 0 : retained.getModRevision(),
                valid != null
                                && valid.instance().checks().stream()
                                        .anyMatch(check -> check.definition().confidential())
                        ? CheckSecrets.read(store, key)
                        : CheckSecrets.NONE);
    }

    /** The revision of an instance's record; 0 if there is none. */
    static long revisionIn(KvStore store, InstanceKey key) {
        return revisionOf(store, InstanceKey.KEY_PREFIX + key.path());
    }

    /** Whether neither key has changed since it was read. */
    boolean isCurrentIn(KvStore store) {
        return revisionIn(store, key) == revision()
                && revisionOf(store, OVERRIDES_PREFIX + key.path()) == retainedRevision;
    }

    static long revisionOf(KvStore store, String name) {
        RangeResponse found = StoreOps.read(store, StoreOps.key(name).setKeysOnly(true));
        return found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
    }

    private static @Nullable KeyValue get(KvStore store, String name) {
        RangeResponse found = StoreOps.read(store, StoreOps.key(name));
        return found.getKvsCount() == 0 ? null : found.getKvs(0);
    }

    private static RegisteredInstance placeholder(InstanceKey key, KeyValue record) {
        Instance placeholder = new InstanceBuilder()
                .namespace(key.namespace())
                .group(key.group())
                .service(key.service())
                .id(key.id())
                .host("unknown")
                .build();
        return new RegisteredInstance(placeholder, record.getLease(), record.getModRevision());
    }

    /** Null also for a malformed record, which a registration replaces and other changes do not find. */
    @Nullable Instance instance() {
        return registered == null || isMalformed ? null : registered.instance();
    }

    /** The last value for the history if the record is removed; null if there is none. A malformed one has one too. */
    @Nullable Instance lastValue(ChangeInfo removal) {
        return registered == null
                ? null
                : registered.instance().toBuilder()
                        .status(InstanceStatus.DOWN)
                        .change(removal)
                        .build();
    }

    long revision() {
        return registered == null ? 0 : registered.revision();
    }

    long lease() {
        return registered == null ? 0 : registered.lease();
    }

    ByteString recordKey() {
        return key.storeKey();
    }
}
