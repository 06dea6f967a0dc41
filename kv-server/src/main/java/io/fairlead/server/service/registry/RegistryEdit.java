package io.fairlead.server.service.registry;

import io.fairlead.kv.auth.Rights;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes of several instances and nodes that take effect together or not at all. The edit has no effect if a record
 * that it has read with {@link #get}, or changed, is written in the meantime.
 *
 * <p><b>Threads:</b> one.
 */
public final class RegistryEdit {
    /** The revision of a record that this edit has changed. */
    public static final long PENDING = Long.MAX_VALUE;

    private final Function<InstanceKey, StoredInstance> store;
    private final Rights rights;
    private final Function<String, ChangeInfo> changeInfo;
    private final RegistrySnapshot original;
    private final Map<InstanceKey, Entry> entries = new LinkedHashMap<>();
    private RegistrySnapshot current;

    /** Changes that {@link #current} lacks. Most edits never read their own changes. */
    private final List<Entry> pending = new ArrayList<>();

    private boolean isStale;

    /** What the edit has read of one key, and what it does to it. */
    static final class Entry {
        final StoredInstance stored;

        /** Null if the record is absent or removed. */
        @Nullable Instance value;

        /** Null if the record is only read. */
        InstanceWriter.@Nullable Kind kind;

        /** The key on which the caller needs write permission. */
        InstanceKey permission;

        /** For the history, if the record is removed. */
        @Nullable Instance lastValue;

        private Entry(StoredInstance stored) {
            this.stored = stored;
            value = stored.instance();
            permission = stored.key();
        }

        InstanceChange toChange(InstanceWriter writer) {
            return writer.change(Objects.requireNonNull(kind), stored, value == null ? lastValue : value, permission);
        }
    }

    RegistryEdit(
            Function<InstanceKey, StoredInstance> store,
            RegistrySnapshot snapshot,
            Rights rights,
            Function<String, ChangeInfo> changeInfo) {
        this.store = store;
        this.rights = rights;
        this.changeInfo = changeInfo;
        original = snapshot;
        current = original;
    }

    /** The caller's permissions. */
    public Rights rights() {
        return rights;
    }

    /** Whether the caller may change a record. */
    public boolean mayWrite(InstanceKey key) {
        return rights.isRoot() || (rights.mayRead(key.range()) && rights.mayWrite(key.range()));
    }

    /** The registry with the changes so far. It is not filtered by the caller's permissions. */
    public RegistrySnapshot snapshot() {
        if (!pending.isEmpty()) {
            RegistrySnapshot.Builder next = new RegistrySnapshot.Builder(current);
            pending.forEach(entry -> apply(entry.stored.key(), entry.value, next));
            pending.clear();
            current = next.build();
        }
        return current;
    }

    /** A record with the changes so far; null if there is none. */
    public @Nullable Instance get(InstanceKey key) {
        return entry(key).value;
    }

    private Entry entry(InstanceKey key) {
        return entries.computeIfAbsent(key, same -> {
            Entry entry = new Entry(store.apply(key));
            RegisteredInstance known = original.find(key);
            isStale |= (entry.value == null ? 0 : entry.stored.revision()) != (known == null ? 0 : known.revision());
            return entry;
        });
    }

    /** Registers an instance, as {@link Registry#register} does. */
    public void register(Instance reported) {
        Entry entry = entry(reported.key());
        Instance merged = RegistrationMerger.merge(
                entry.value, entry.stored.retained(), reported, changeInfo.apply(ChangeInfo.REGISTERED), snapshot());
        set(entry, InstanceWriter.Kind.REGISTRATION, merged);
    }

    /** Replaces a record without counting that as a heartbeat, or creates it. */
    public void change(Instance changed, String reason) {
        Entry entry = entry(changed.key());
        if (entry.value == null) {
            register(changed);
            return;
        }
        set(
                entry,
                entry.kind == null ? InstanceWriter.Kind.CHANGE : entry.kind,
                changed.toBuilder().change(changeInfo.apply(reason)).build());
    }

    /** The checks of a record with their headers and bodies, so that they can be registered under another key. */
    public List<Check> completeChecks(InstanceKey key) {
        Entry entry = entry(key);
        return entry.value == null
                ? List.of()
                : entry.value.checks().stream()
                        .map(check ->
                                check.withDefinition(entry.stored.secrets().complete(check)))
                        .toList();
    }

    /** Removes a record, if there is one, together with its overrides. */
    public void remove(InstanceKey key, String reason) {
        Entry entry = entry(key);
        entry.lastValue = entry.stored.lastValue(changeInfo.apply(RegistryEvent.DEREGISTRATION_PREFIX + reason));
        set(entry, InstanceWriter.Kind.DEREGISTRATION, null);
    }

    /** Removes an instance together with its node. Permission on either is enough. */
    public void removeWithNode(InstanceKey key, InstanceKey node, String reason) {
        remove(key, reason);
        entry(key).permission = mayWrite(key) || !mayWrite(node) ? key : node;
    }

    private void set(Entry entry, InstanceWriter.Kind kind, @Nullable Instance value) {
        InstanceKey key = entry.stored.key();
        entry.kind = kind;
        entry.value = value;
        entry.permission = key;
        pending.add(entry);
    }

    private void apply(InstanceKey key, @Nullable Instance value, RegistrySnapshot.Builder next) {
        var unused = next.remove(key, 0);
        if (value == null) {
            return;
        }
        RegisteredInstance old = original.find(key);
        boolean isSame = old != null
                && old.instance()
                        .equals(value.toBuilder()
                                .change(old.instance().change())
                                .build());
        next.addShared(
                key,
                old != null && isSame
                        ? old
                        : new RegisteredInstance(value, 0, PENDING, old == null ? PENDING : old.createRevision()));
    }

    /** Whether the store is already ahead of the catalog in a record that was used. */
    boolean isStale() {
        return isStale;
    }

    Collection<Entry> entries() {
        return entries.values();
    }
}
