package io.fairlead.chaos.modelcheck;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Hashes an object graph so that objects with the same future behavior, apart from randomness and timing, have the same
 * hash. Fields are found by reflection and only the listed ones are excluded, so a new field of the core cannot be
 * overlooked.
 */
final class Fingerprint {
    private static final String PROJECT_PACKAGE = "io.fairlead.";

    /**
     * The names of the fields that are not hashed. Times are excluded because the model checker chooses when events
     * happen, and counters because they only reflect how a state was reached.
     */
    private static final Set<String> EXCLUDED_FIELDS = Set.of(
            "random",
            "deadline",
            "stickyUntil",
            "lastLeaderContact",
            "rearmedAfterPause",
            "heartbeatDeadline",
            "ackedSendNanos",
            "contactNanos",
            "quorumArrivalNanos",
            "lastVoteNanos",
            "latency",
            "pendingSnapshotSince",
            "lastNow",
            "nextMarkerAt",
            "unsyncedNanos",
            "sentAtNanos",
            "newestSentNanos",
            "steps",
            "timeoutNanos",
            "lastBatchNumber",
            "batch",
            "number",
            "life",
            "processRun",
            "quiesced",
            "quiescence", // Groups never quiesce here, because no node heartbeats are simulated.
            "outbox",
            "settings",
            "dispatcher");

    /** The server components that have several references. Each is hashed only once, through the server. */
    private static final Set<String> SHARED_COMPONENTS = Set.of(
            "RaftServer",
            "ReplicatedLog",
            "PersistentState",
            "ConfigurationHistory",
            "Elections",
            "AppendEntriesHandler",
            "ProposalForwarder");

    private static final Map<Class<?>, Field[]> FIELDS = new ConcurrentHashMap<>();

    private long hash = 0x9E3779B97F4A7C15L;

    private Fingerprint() {}

    static long of(@Nullable Object object) {
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(object);
        return fingerprint.hash;
    }

    static long mix(long hash, long value) {
        long z = (hash ^ value) * 0xBF58476D1CE4E5B9L;
        z ^= z >>> 31;
        z *= 0x94D049BB133111EBL;
        return z ^ (z >>> 29);
    }

    private void add(long value) {
        hash = mix(hash, value);
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is never stored outside this process.
    private void add(@Nullable Object object) {
        if (object == null) {
            add(-1L);
        } else if (object instanceof Entry entry) {
            add(entry.term());
            add(entry.index());
            add(entry.crc32c());
        } else if (object instanceof Configuration configuration) {
            add(configuration.voters());
            add(configuration.outgoingVoters());
            add(configuration.learners());
            add(configuration.learnersNext());
        } else if (object instanceof Number number) {
            add(number.longValue());
        } else if (object instanceof Boolean || object instanceof String) {
            add((long) object.hashCode());
        } else if (object instanceof Enum<?> constant) {
            add((long) constant.ordinal());
        } else if (object instanceof Iterable<?> elements) {
            elements.forEach(this::add);
            add(-2L);
        } else if (object instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                add(key);
                add(value);
            });
            add(-3L);
        } else if (object.getClass().isArray()) {
            addArray(object);
        } else if (object.getClass().getName().startsWith(PROJECT_PACKAGE)) {
            addFields(object);
        } else {
            throw new IllegalArgumentException("no fingerprint is defined for " + object.getClass());
        }
    }

    private void addArray(Object array) {
        if (array instanceof Object[] objects) {
            for (Object element : objects) {
                if (element != null) {
                    add(element);
                }
            }
        } else if (array instanceof long[] longs) {
            for (long element : longs) {
                add(element);
            }
        } else if (array instanceof int[] ints) {
            for (int element : ints) {
                add((long) element);
            }
        }
    }

    private void addFields(Object object) {
        add((long) object.getClass().getName().hashCode());
        try {
            for (Field field : FIELDS.computeIfAbsent(object.getClass(), Fingerprint::hashedFieldsOf)) {
                Class<?> type = field.getType();
                if (type == long.class) {
                    add(field.getLong(object));
                } else if (type == int.class) {
                    add((long) field.getInt(object));
                } else if (type == boolean.class) {
                    add(field.getBoolean(object) ? 1L : 0L);
                } else {
                    add(field.get(object));
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Field[] hashedFieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> element = type;
                element != Object.class && element != Record.class;
                element = element.getSuperclass()) {
            for (Field field : element.getDeclaredFields()) {
                String part = field.getType().getSimpleName();
                boolean hashedElsewhere = (SHARED_COMPONENTS.contains(part)
                                && !type.getSimpleName().equals("RaftServer"))
                        || (part.equals("Leadership") && !type.getSimpleName().equals("Leader"));
                if (!Modifier.isStatic(field.getModifiers())
                        && !EXCLUDED_FIELDS.contains(field.getName())
                        && !hashedElsewhere) {
                    field.setAccessible(true);
                    fields.add(field);
                }
            }
        }
        return fields.toArray(new Field[0]);
    }
}
