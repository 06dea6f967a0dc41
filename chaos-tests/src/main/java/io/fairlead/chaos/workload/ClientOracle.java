package io.fairlead.chaos.workload;

import io.fairlead.chaos.check.KvModel;
import io.fairlead.chaos.invariant.Invariant;
import io.fairlead.chaos.invariant.MemberView;
import io.fairlead.raft.spi.Command;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects lost writes, stale reads, wrong results and duplicate execution as they happen. No search is needed, because
 * every written value is unique, every result contains a log index, and this class replays the log itself.
 */
final class ClientOracle extends Invariant implements Invariant.CommandObserver {
    /**
     * The effect of an applied command.
     *
     * @param index the command's log index
     * @param succeeded false for a failed compare-and-set, otherwise true
     * @param written the log index that wrote the value that the key has after the command
     */
    record Effect(long index, boolean succeeded, long written) {}

    private final Map<Long, Effect> effects = new HashMap<>();
    private final Set<Long> rejected = new HashSet<>();
    private final Map<Long, Long> content = new HashMap<>();
    private final Map<Long, MapMachine.Result> written = new HashMap<>();
    private final Map<Long, Long> keyOfValue = new HashMap<>();
    private final Map<Long, Long> minReadIndexes = new HashMap<>();
    private long replayed;

    ClientOracle() {
        super("I15", "clients: exactly once, nothing stale, nothing lost");
    }

    @Override
    public void onApplied(MemberView member, Command command) {
        long serial = MapCommand.serialOf(command.payload());
        if (rejected.contains(serial)) {
            throw violation("command " + serial + ", rejected as having no effect, is applied at " + command.index());
        }
        Effect known = effects.get(serial);
        if (known == null && command.index() > replayed) {
            applyToModel(MapCommand.decode(command.payload()), command.index());
        } else if (known == null || known.index() != command.index()) {
            throw violation("command " + serial + " is applied at " + command.index() + ", but its recorded effect is "
                    + known);
        }
    }

    /**
     * Applies a command to the model when the first member applies it. Members apply in log order, so these calls are
     * in log order too.
     */
    private void applyToModel(MapCommand command, long index) {
        replayed = index;
        KvModel.Input input = command.input();
        boolean succeeded =
                input.kind() == KvModel.Kind.PUT || content.getOrDefault(input.key(), 0L) == input.expected();
        if (succeeded) {
            content.put(input.key(), input.value());
            keyOfValue.put(input.value(), input.key());
            written.put(input.value(), new MapMachine.Result(index, input.value()));
        }
        effects.put(
                command.serial(), new Effect(index, succeeded, logIndexOfValue(content.getOrDefault(input.key(), 0L))));
    }

    /** Returns the effect of a command, or null if no member has applied it. */
    @Nullable Effect effectOfCommand(long serial) {
        return effects.get(serial);
    }

    /** The index at which a value was written; 0 if it never was. */
    long logIndexOfValue(long value) {
        MapMachine.Result result = written.get(value);
        return result == null ? 0 : result.index();
    }

    /** Records that a write was rejected, and so must never take effect. */
    void recordRejection(long serial) {
        rejected.add(serial);
        Effect effect = effects.get(serial);
        if (effect != null) {
            throw violation("command " + serial + " was rejected as having no effect, but has " + effect);
        }
    }

    /** Checks the result of an acknowledged write against the log. */
    void checkAndRecordWrite(long serial, KvModel.Input input, MapMachine.Result result) {
        Effect effect = effects.get(serial);
        if (effect == null || effect.index() != result.index() || effect.succeeded() != (result.value() == 1)) {
            throw violation("command " + serial + " was answered " + result + ", but the log has " + effect);
        }
        if (effect.succeeded()) {
            minReadIndexes.merge(input.key(), result.index(), Math::max);
        }
    }

    /** Returns the lowest log index that a linearizable read of a key may return if it starts now. */
    long minReadIndex(long key) {
        return minReadIndexes.getOrDefault(key, 0L);
    }

    /**
     * Checks the result of a read.
     *
     * @param atLeast the lowest log index that the read may return. For a linearizable read, this is the highest that
     *     any client had seen for the key. For a stale read, it is the highest that this client has seen
     *     (read-your-writes, monotonic reads).
     */
    void checkAndRecordRead(long key, MapMachine.Result result, long atLeast, long member) {
        if (result.index() < atLeast) {
            throw violation("member " + member + " served a read of key " + key + " from index " + result.index()
                    + ", when its client had to see " + atLeast);
        }
        if (result.value() == 0) {
            return;
        }
        if (!Long.valueOf(key).equals(keyOfValue.get(result.value())) || !result.equals(written.get(result.value()))) {
            throw violation(
                    "key " + key + " was read as " + result + ", but the log has " + written.get(result.value()));
        }
        minReadIndexes.merge(key, result.index(), Math::max);
    }
}
