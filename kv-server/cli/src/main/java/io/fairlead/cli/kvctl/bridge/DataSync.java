package io.fairlead.cli.kvctl.bridge;

import static java.util.Objects.requireNonNull;

import io.fairlead.cli.kvctl.bridge.DataStore.Item;
import io.fairlead.cli.kvctl.bridge.DataStore.Value;
import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies documents or keys one way. It replaces only a value that both sides once had, so nothing that was written on
 * the receiving side is lost, whenever the direction is switched.
 *
 * @param label precedes a name in findings
 */
public record DataSync(
        String label,
        String name,
        DataStore local,
        String peerName,
        DataStore peer,
        Predicate<String> isSelected,
        Baselines baselines)
        implements Consumer<Round> {
    /** The digests of the values that were last equal on both sides. They outlast the process. */
    public interface Baselines {
        Map<String, String> read();

        /** Removes the entry if the digest is null. */
        void write(String name, @Nullable String digest);
    }

    private record Contents(String side, DataStore store, Map<String, Item> items) {
        @Nullable String digest(String key) {
            Item item = items.get(key);
            return item == null ? null : item.digest();
        }

        String obstacle(String key) {
            Item item = items.get(key);
            return item == null ? "" : item.obstacle();
        }
    }

    @Override
    public void accept(Round round) {
        Map<String, String> agreed = new HashMap<>(baselines.read());
        Contents here = new Contents(name, local, local.list());
        Contents there = new Contents(peerName, peer, peer.list());
        Contents source = round.direction() == Direction.TO_PEER ? here : there;
        Contents target = round.direction() == Direction.TO_PEER ? there : here;
        if (agreed.keySet().stream().noneMatch(source.items()::containsKey)) {
            // The source may have been wiped. Without their baselines, the values also survive its next write.
            agreed.keySet().forEach(key -> remember(round, key, null));
            agreed.clear();
        }
        NavigableSet<String> keys = new TreeSet<>(agreed.keySet());
        keys.addAll(here.items().keySet());
        keys.addAll(there.items().keySet());
        keys.removeIf(isSelected.negate());
        // A znode is created after its parent, and deleted before it.
        List<String> ordered = Stream.concat(
                        keys.stream().filter(source.items()::containsKey),
                        keys.descendingSet().stream()
                                .filter(key -> !source.items().containsKey(key)))
                .toList();
        for (String key : ordered) {
            if (!there.obstacle(key).isEmpty()) {
                round.report(
                        Objects.equals(here.digest(key), there.digest(key))
                                        || there.obstacle(key).equals(DataStore.LOCK)
                                ? Kind.NOTE
                                : Kind.NOT_COPIED,
                        label + key,
                        there.obstacle(key));
            } else if (!here.obstacle(key).isEmpty()) {
                round.report(Kind.NOTE, label + key, here.obstacle(key));
            } else {
                compare(round, key, agreed.get(key), source, target);
            }
        }
    }

    private void compare(Round round, String key, @Nullable String agreed, Contents source, Contents target) {
        String present = target.digest(key);
        if (Objects.equals(source.digest(key), present)) {
            if (!Objects.equals(present, agreed)) {
                remember(round, key, present);
            }
        } else if (round.direction() == Direction.OFF) {
            round.report(Kind.DIFFERS, label + key, "the direction is off");
        } else if (!Objects.equals(present, agreed)) {
            String what = present == null
                    ? "was deleted"
                    : agreed != null ? "was changed" : source.digest(key) == null ? "exists only" : "has another value";
            round.report(
                    Kind.CONFLICT,
                    label + key,
                    what + " at " + target.side() + ", which receives the copies; make both sides equal");
        } else {
            round.write(
                    label + key,
                    (source.digest(key) == null ? "delete from " : "copy to ") + target.side(),
                    () -> copy(key, source, target));
        }
    }

    /** Also reads a value that the list lacked: a list in pages can skip one. */
    private void copy(String key, Contents source, Contents target) {
        Value value = source.store().get(key);
        DataStore.checkUnchanged(Objects.equals(value == null ? null : value.digest(), source.digest(key)));
        if (value == null) {
            target.store().delete(key, requireNonNull(target.items().get(key)));
        } else {
            target.store().put(key, value, target.items().get(key));
        }
        baselines.write(key, source.digest(key));
    }

    private void remember(Round round, String key, @Nullable String digest) {
        if (round.mayWrite()) {
            baselines.write(key, digest);
        }
    }
}
