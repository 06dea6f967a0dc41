package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.InstanceWriter.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Translates a change of one instance into the operations on its keys and leases. They can be part of a larger atomic
 * write, which has no effect if what the change was computed from has changed.
 */
public final class InstanceChange {
    /** A re-registration is accepted by a full store if it is larger by no more than a new timestamp or connection id. */
    private static final int SAME_SIZE_BYTES = 256;

    private final Kind kind;
    private final StoredInstance before;
    private final InstanceKey permission;
    private final Rules rules;
    private final @Nullable Instance value;
    private final CheckSecrets secrets;
    private final Overrides retained;
    private final long lease;
    private final boolean isEmpty;

    /**
     * How a member writes instances.
     *
     * @param hasOverridesKey false below feature level 2, where overrides are merged into the reported values
     */
    record Rules(boolean hasOverridesKey, long minTtlSeconds, LongSupplier randomId) {}

    /**
     * Computes a change.
     *
     * @param wanted the new record, or for a removal the last value in its history; null to leave the record
     * @param permission the key on which the caller needs write permission
     */
    InstanceChange(Kind kind, StoredInstance before, @Nullable Instance wanted, InstanceKey permission, Rules rules) {
        this.kind = kind;
        this.before = before;
        this.permission = permission;
        this.rules = rules;
        if (wanted == null) {
            value = null;
            secrets = before.secrets();
            lease = before.lease();
            retained = before.registered() == null ? kind.retain(before.retained()) : before.retained();
            isEmpty = retained.equals(before.retained());
        } else if (kind.removes()) {
            value = asStored(wanted, rules);
            secrets = CheckSecrets.NONE;
            lease = 0;
            retained = kind.retain(wanted.overridesOrNone());
            isEmpty = false;
        } else {
            Instance old = before.instance();
            Instance after = asStored(CheckLeases.assign(old, wanted, rules.randomId), rules);
            value = after;
            secrets = before.secrets().updatedFrom(wanted);
            lease = leaseFor(kind, before, after, rules);
            retained = rules.hasOverridesKey ? after.overridesOrNone() : before.retained();
            isEmpty = old != null
                    && lease == before.lease()
                    && secrets.equals(before.secrets())
                    && retained.equals(before.retained())
                    && old.equals(after.toBuilder().change(old.change()).build());
        }
    }

    private static Instance asStored(Instance instance, Rules rules) {
        return rules.hasOverridesKey
                        || (instance.overrides() == null && instance.checks().isEmpty())
                ? instance.withEachCheck(
                        check -> check.withDefinition(check.definition().withoutSecrets()))
                : InstanceJson.read(InstanceJson.writeMerged(instance).toByteArray());
    }

    /** None, the present lease, or the ID for a new one. */
    private static long leaseFor(Kind kind, StoredInstance before, Instance after, Rules rules) {
        Instance old = before.instance();
        if (old != null && old.ttlSeconds() == after.ttlSeconds()) {
            // An etcd client may have chosen a lease, or none, regardless of the TTL in its record.
            boolean keepsChoice = kind != Kind.REGISTRATION && needsLease(old) == needsLease(after);
            if (keepsChoice || (needsLease(after) && before.lease() != 0)) {
                return before.lease();
            }
        }
        return needsLease(after) ? InstanceLeases.idFor(before.key(), rules.randomId.getAsLong()) : 0;
    }

    private static boolean needsLease(Instance instance) {
        return instance.ttlSeconds() != 0 || (instance.silence() != null && !instance.isTtlOver());
    }

    StoredInstance before() {
        return before;
    }

    /** The new record; null if the record is removed or left as it is. */
    @Nullable Instance after() {
        return kind.removes() ? null : value;
    }

    InstanceKey permission() {
        return permission;
    }

    /** Whether the store already has all of it, apart from the time and reason of the change. */
    boolean isEmpty() {
        return isEmpty;
    }

    /** Whether the change creates a record, and so has no lease to renew. */
    boolean isPlainCreation() {
        return !isEmpty && before.registered() == null;
    }

    /** Whether the change registers an instance that expires with a given lease. */
    boolean registersWithTtl(long id) {
        Instance after = after();
        return kind == Kind.REGISTRATION && lease == id && after != null && after.ttlSeconds() > 0;
    }

    /** Whether the change counts as a heartbeat for the lease that the instance has. */
    boolean renewsLease() {
        return after() != null && kind != Kind.CHANGE && lease != 0 && lease == before.lease();
    }

    /** A registration restarts the time of every TTL check. Returns the leases that have to be renewed for that. */
    List<Long> checkLeasesToRenew() {
        if (kind != Kind.REGISTRATION || value == null || value.checks().isEmpty()) {
            return List.of();
        }
        List<Long> kept = new ArrayList<>(CheckLeases.ownLeases(before.instance()));
        kept.retainAll(CheckLeases.ownLeases(value));
        return kept;
    }

    /** The write that makes all of these changes. */
    static AtomicWriteRequest.Builder toWrite(List<InstanceChange> changes) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        boolean ignoresQuota = true;
        boolean changesHealth = !changes.isEmpty();
        for (InstanceChange change : changes) {
            change.addTo(write);
            boolean isHealth = change.isEmpty || change.isOnlyHealth();
            changesHealth &= isHealth;
            ignoresQuota &= isHealth || change.isQuotaExempt();
        }
        return write.setIgnoresQuota(ignoresQuota).setChangesHealth(changesHealth);
    }

    /** Adds the compares and operations. Permission on the record's key is sufficient for all of them. */
    public void addTo(AtomicWriteRequest.Builder write) {
        ByteString recordKey = before.recordKey();
        TxnRequest.Builder txn = write.addPermissionKeys(
                        permission.equals(before.key()) ? recordKey : permission.storeKey())
                .getTxnBuilder();
        txn.addCompare(StoreOps.unchanged(recordKey, before.revision()));
        if (rules.hasOverridesKey) {
            addRetainedOverrides(txn);
        }
        if (isEmpty || value == null) {
            return;
        }
        ByteString json = rules.hasOverridesKey ? InstanceJson.write(value) : InstanceJson.writeMerged(value);
        if (kind.removes()) {
            write.addRemovalsBuilder().setKey(recordKey).setLastValue(json);
            write.addRemovalsBuilder().setKey(ConnectionCountStore.keyOf(before.key()));
        } else {
            txn.addSuccess(StoreOps.put(recordKey, json, lease));
        }
        if (!secrets.requests().isEmpty()) {
            txn.addSuccess(StoreOps.put(CheckSecrets.keyOf(before.key()), InstanceJson.writeValue(secrets), lease));
        } else if (!before.secrets().requests().isEmpty() || before.isMalformed()) {
            txn.addSuccess(StoreOps.delete(CheckSecrets.keyOf(before.key())));
        }
        CheckLeases.addTo(write, before.instance(), after());
        if (lease != before.lease()) {
            replaceLease(write, value.ttlSeconds());
        }
    }

    private void addRetainedOverrides(TxnRequest.Builder txn) {
        String name = before.key().pathBelow(StoredInstance.OVERRIDES_PREFIX);
        txn.addCompare(StoreOps.unchanged(name, before.retainedRevision()));
        if (!retained.equals(before.retained())) {
            txn.addSuccess(
                    retained.isEmpty() ? StoreOps.delete(name) : StoreOps.put(name, InstanceJson.write(retained), 0));
        }
    }

    private void replaceLease(AtomicWriteRequest.Builder write, long ttlSeconds) {
        if (lease != 0) {
            write.addGrants(LeaseGrantRequest.newBuilder()
                    .setID(lease)
                    .setTTL(
                            ttlSeconds == 0
                                    ? InstanceLeases.FOREVER_SECONDS
                                    : Math.max(ttlSeconds, rules.minTtlSeconds)));
        }
        if (!kind.removes() && before.registered() != null) {
            // The connection count is attached to the previous lease.
            write.getTxnBuilder()
                    .addSuccess(StoreOps.delete(
                            ConnectionCountStore.keyOf(before.key()).toStringUtf8()));
        }
        if (before.ownsLease()) {
            write.addReleases(before.lease());
        }
    }

    /**
     * Whether a full store still accepts the change. It must record health, status and reconnects of its instances, or
     * it would list dead ones and drop live ones.
     */
    private boolean isQuotaExempt() {
        Instance old = before.instance();
        Instance after = after();
        if (isEmpty || after == null) {
            return true;
        }
        if (old == null || !old.metadata().equals(after.metadata()) || addsSecrets()) {
            return false;
        }
        return (kind != Kind.REGISTRATION && withoutResults(old).equals(withoutResults(after)))
                || InstanceJson.write(after).size() <= InstanceJson.write(old).size() + SAME_SIZE_BYTES;
    }

    private boolean isOnlyHealth() {
        Instance old = before.instance();
        Instance after = after();
        return old != null && after != null && HealthChanges.isOnlyHealth(old, after) && !addsSecrets();
    }

    private boolean addsSecrets() {
        return !before.secrets()
                .requests()
                .entrySet()
                .containsAll(secrets.requests().entrySet());
    }

    private static List<Check> withoutResults(Instance instance) {
        return instance.checks().stream()
                .map(check -> check.withResult(CheckStatus.PASSING, "").withTimer(0))
                .toList();
    }

    /** The instance after the write was applied at {@code revision}, or as it was last if it is removed. */
    public RegisteredInstance resultAt(long revision) {
        RegisteredInstance old = before.registered();
        Instance after = after();
        return isEmpty || after == null
                ? Objects.requireNonNull(old)
                : new RegisteredInstance(after, lease, revision, old == null ? revision : old.createRevision());
    }
}
