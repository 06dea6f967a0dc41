package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.KeyState.PENDING;
import static io.fairlead.server.replica.StoreOps.exists;
import static io.fairlead.server.replica.StoreOps.unchanged;

import io.fairlead.kv.proto.Compare;
import io.fairlead.server.adapter.consul.KvTxnResult.Failure;
import io.fairlead.server.adapter.consul.KvTxnResult.KeyResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * Evaluates the operations of a transaction on a snapshot. Each operation sees the effects of earlier ones, and all
 * failures are collected. Every condition that an operation depends on becomes a compare, so the operations succeed on
 * every state in which the compares hold.
 */
final class KvTxnEvaluation {
    private static final String LOCK_DELAY = " due to lock delay";

    private final KvLayout layout;
    private final ConsulKvSnapshot snapshot;
    private final Predicate<String> isRewritten;
    private final TxnMemory memory;
    private final SortedMap<String, KeyState> keys;
    private final Set<Compare> compares = new LinkedHashSet<>();
    private final List<KeyResult> results = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private int position;

    /** Keys whose existence an earlier operation has determined. */
    private final Set<String> written = new LinkedHashSet<>();

    /**
     * Evaluates the operations. {@code isRewritten} selects the keys that get a new index even if their content does
     * not change.
     */
    KvTxnEvaluation(
            KvLayout layout,
            ConsulKvSnapshot snapshot,
            List<KvOperation> operations,
            Predicate<String> isRewritten,
            TxnMemory memory) {
        this.memory = memory;
        memory.clearResults();
        this.layout = layout;
        this.snapshot = snapshot;
        this.isRewritten = isRewritten;
        keys = snapshot.keys();
        for (; position < operations.size(); position++) {
            String problem = apply(operations.get(position));
            if (!problem.isEmpty()) {
                memory.addResult(6L * problem.length());
                failures.add(new Failure(position, problem));
            }
        }
    }

    KvTxnResult result() {
        // Consul checks lock delays first, and then reports nothing else.
        List<Failure> delayed = failures.stream()
                .filter(failure -> failure.message().endsWith(LOCK_DELAY))
                .toList();
        return new KvTxnResult(results, delayed.isEmpty() ? failures : delayed, snapshot.revision(), true);
    }

    Set<Compare> compares() {
        return compares;
    }

    /** The final state of the keys that an operation has set or deleted by name, whether or not they changed. */
    List<KeyState> writtenKeys() {
        return written.stream().map(this::state).toList();
    }

    private KeyState state(String key) {
        return keys.computeIfAbsent(key, KeyState::new);
    }

    /** Applies an operation and returns its error message; empty if it succeeds. */
    private String apply(KvOperation operation) {
        if (operation.isTreeOperation()) {
            keys.tailMap(operation.key()).values().stream()
                    .takeWhile(key -> key.key.startsWith(operation.key()))
                    .forEach(key -> {
                        if (operation.deletesTree()) {
                            key.delete();
                        } else if (key.exists()) {
                            addResult(key, true);
                        }
                    });
            return "";
        }
        KeyState key = state(operation.key());
        String name = "key \"" + operation.key() + "\"";
        if (operation.verb().endsWith("lock") && operation.session().isEmpty()) {
            return "missing session";
        }
        switch (operation.verb()) {
            case "set" -> write(key, operation);
            case "cas" -> {
                if (operation.index() != trackedIndex(key)) {
                    return "failed to set " + name + ", index is stale";
                }
                write(key, operation);
            }
            case "lock" -> {
                return lock(key, operation, name);
            }
            case "unlock" -> {
                // The snapshot lacks the sessions of other users.
                if (snapshot.modRevision(KvLayout.SESSIONS + operation.session()) == 0
                        || key.session == null
                        || !operation.session().equals(trackedHolder(key))) {
                    return "failed to unlock " + name + ", lock isn't held, or is held by another session";
                }
                key.release();
                key.modifyIndex = PENDING;
                write(key, operation);
            }
            case "get" -> {
                if (!trackedExists(key)) {
                    return name + " doesn't exist";
                }
                addResult(key, true);
            }
            case "get-or-empty" -> addResult(key.exists() ? key : new KeyState(key.key), true);
            case "check-index" -> {
                if (!key.exists()) {
                    return "failed to check index, " + name + " doesn't exist";
                }
                if (operation.index() != trackedIndex(key)) {
                    return "failed index check for " + name + ", current modify index " + key.modifyIndex + " != "
                            + operation.index();
                }
                addResult(key, false);
            }
            case "check-session" -> {
                if (!trackedExists(key)) {
                    return "failed to check session, " + name + " doesn't exist";
                }
                if (!operation.session().equals(trackedHolder(key))) {
                    return "failed session check for " + name + ", current session \"" + trackedHolder(key) + "\" != \""
                            + operation.session() + "\"";
                }
                addResult(key, false);
            }
            case "check-not-exists" -> {
                return trackedExists(key) ? name + " exists" : "";
            }
            case "delete", "delete-cas" -> {
                if (operation.verb().equals("delete-cas") && operation.index() != trackedIndex(key) && key.exists()) {
                    return "failed to delete " + name + ", index is stale";
                }
                key.delete();
                written.add(key.key);
            }
            default -> throw new IllegalArgumentException("Unknown KV operation: '" + operation.verb() + "'");
        }
        return "";
    }

    private String lock(KeyState key, KvOperation operation, String name) {
        if (key.session == null && key.hasLockDelay) {
            return "failed to lock " + name + LOCK_DELAY;
        }
        ConsulSession session = snapshot.session(operation.session());
        if (session == null || session.isEnding()) {
            return "invalid session \"" + operation.session() + "\"";
        }
        dependOn(KvLayout.SESSIONS + session.id());
        if (!session.id().equals(trackedHolder(key))) {
            if (key.session != null) {
                return "failed to lock " + name + ", lock is already held";
            }
            dependOn(KvLayout.LOCK_DELAY + key.key);
            dependOn(KvLayout.LOCK_COUNT + key.key);
            key.session = session.id();
            key.lockIndex++;
            key.lease = session.deletes() ? session.lease() : 0;
            key.replacesLock = true;
            key.modifyIndex = PENDING;
        }
        write(key, operation);
        return "";
    }

    private void write(KeyState key, KvOperation operation) {
        if (!key.exists()
                || !key.value.equals(operation.value())
                || key.flags != operation.flags()
                || isRewritten.test(key.key)) {
            key.modifyIndex = PENDING;
        }
        key.value = operation.value();
        key.flags = operation.flags();
        key.createIndex = key.createIndex == 0 ? PENDING : key.createIndex;
        written.add(key.key);
        addResult(key, false);
    }

    private void addResult(KeyState key, boolean withValue) {
        // A character can take six bytes in JSON.
        long characters = key.key.length() + (key.session == null ? 0L : key.session.length());
        memory.addResult(6 * characters + (withValue ? key.value.size() : 0));
        results.add(new KeyResult(position, key.copy(), withValue));
    }

    // Operations read their conditions through these methods, which record the compares.

    private boolean trackedExists(KeyState key) {
        String name = layout.storeKey(key.key);
        if (!written.contains(key.key)) {
            compares.add(snapshot.modRevision(name) == 0 ? unchanged(name, 0) : exists(name));
        }
        return key.exists();
    }

    private long trackedIndex(KeyState key) {
        dependOn(layout.storeKey(key.key));
        dependOn(KvLayout.LOCK_HOLDER + key.key);
        return key.modifyIndex;
    }

    private String trackedHolder(KeyState key) {
        dependOn(KvLayout.LOCK_HOLDER + key.key);
        return key.session == null ? "" : key.session;
    }

    private void dependOn(String record) {
        compares.add(unchanged(record, snapshot.modRevision(record)));
    }
}
