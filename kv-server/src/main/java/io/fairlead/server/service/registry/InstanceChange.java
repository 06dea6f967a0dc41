package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.StoreOps;
import org.jspecify.annotations.Nullable;

/**
 * A change of an instance that is ready to be added to an atomic write, alone or with others. The write has no effect if what the
 * change was computed from has changed.
 */
public final class InstanceChange {
    private final StoredInstance before;
    private final Instance after;
    private final CheckSecrets secrets;
    private final long lease;
    private final boolean hasOverridesKey;

    /**
     * A change from {@code before} to {@code after}.
     *
     * @param lease the lease of the new record; 0 for none
     * @param hasOverridesKey false below feature level 2, where overrides are merged into the reported values
     */
    InstanceChange(StoredInstance before, Instance after, long lease, boolean hasOverridesKey) {
        this.before = before;
        this.secrets = before.secrets().updatedFrom(after);
        this.after =
                hasOverridesKey || (after.overrides() == null && after.checks().isEmpty())
                        ? after.withEachCheck(
                                check -> check.withDefinition(check.definition().withoutSecrets()))
                        : InstanceJson.read(InstanceJson.writeMerged(after).toByteArray());
        this.lease = lease;
        this.hasOverridesKey = hasOverridesKey;
    }

    /** Whether the store already has all of it, apart from the time and reason of the change. */
    boolean isEmpty() {
        Instance old = before.instance();
        return old != null
                && lease == before.lease()
                && secrets.equals(before.secrets())
                && (!hasOverridesKey || before.retained().equals(after.overridesOrNone()))
                && old.equals(after.toBuilder().change(old.change()).build());
    }

    /** Adds the compares and operations. Permission on the record's key is sufficient for all of them. */
    public void addTo(AtomicWriteRequest.Builder write) {
        addConditions(write, before, hasOverridesKey ? after.overridesOrNone() : null);
        if (!isEmpty()) {
            write.getTxnBuilder().addSuccess(StoreOps.put(before.recordKey().toStringUtf8(), serialize(), lease));
            CheckLeases.addTo(write, before.instance(), after);
            String secretsKey = CheckSecrets.keyOf(before.key());
            if (!secrets.requests().isEmpty()) {
                write.getTxnBuilder().addSuccess(StoreOps.put(secretsKey, InstanceJson.write(secrets), lease));
            } else if (!before.secrets().requests().isEmpty()) {
                write.getTxnBuilder().addSuccess(StoreOps.delete(secretsKey));
            }
        }
    }

    /** Whether there are headers or bodies that the store does not have. */
    boolean addsSecrets() {
        return !before.secrets()
                .requests()
                .entrySet()
                .containsAll(secrets.requests().entrySet());
    }

    ByteString serialize() {
        return hasOverridesKey ? InstanceJson.write(after) : InstanceJson.writeMerged(after);
    }

    /** Makes a write depend on {@code read}, and has it store {@code retained} unless that is null. */
    static void addConditions(AtomicWriteRequest.Builder write, StoredInstance read, @Nullable Overrides retained) {
        TxnRequest.Builder txn = write.addPermissionKeys(read.recordKey()).getTxnBuilder();
        txn.addCompare(StoreOps.unchanged(read.recordKey().toStringUtf8(), read.revision()));
        if (retained == null) {
            return;
        }
        String name = StoredInstance.OVERRIDES_PREFIX + read.key().path();
        txn.addCompare(StoreOps.unchanged(name, read.retainedRevision()));
        if (!retained.equals(read.retained())) {
            txn.addSuccess(
                    retained.isEmpty() ? StoreOps.delete(name) : StoreOps.put(name, InstanceJson.write(retained), 0));
        }
    }

    /** The instance after the write was applied at {@code revision}. */
    public RegisteredInstance resultAt(long revision) {
        RegisteredInstance old = before.registered();
        return old != null && isEmpty()
                ? old
                : new RegisteredInstance(after, lease, revision, old == null ? revision : old.createRevision());
    }
}
