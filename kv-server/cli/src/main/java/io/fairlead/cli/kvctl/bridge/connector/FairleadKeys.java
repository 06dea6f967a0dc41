package io.fairlead.cli.kvctl.bridge.connector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.cli.kvctl.bridge.KeyClient;
import io.fairlead.cli.kvctl.bridge.RangeCache;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.KeyValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of a Fairlead cluster that have one of some prefixes, apart from the server's own. */
final class FairleadKeys implements DataStore {
    private final KeyClient keys;
    private final List<RangeCache<Item>> caches;

    FairleadKeys(KeyClient keys, List<String> prefixes) {
        this.keys = keys;
        caches = prefixes.stream()
                .flatMap(FairleadKeys::ranges)
                .map(range -> new RangeCache<>(
                        keys,
                        range,
                        one -> Optional.of(new Item(
                                Copies.digest(one.getValue()), one.getModRevision(), one.getLease() == 0 ? "" : LOCK))))
                .toList();
    }

    private static Stream<KeyRange> ranges(String prefix) {
        KeyRange all = KeyRange.ofPrefix(LosslessUtf8.encode(prefix).toByteArray());
        KeyRange system = KeyRange.ofPrefix(SystemKeys.ROOT.getBytes(UTF_8));
        return !SystemKeys.ROOT.startsWith(prefix)
                ? Stream.of(all)
                : Stream.of(
                        KeyRange.between(prefix.isEmpty() ? new byte[1] : all.from(), system.from()),
                        KeyRange.between(requireNonNull(system.to()), all.to()));
    }

    @Override
    public Map<String, Item> list() {
        Map<String, Item> items = new HashMap<>();
        caches.forEach(cache -> cache.read(items::put));
        return items;
    }

    /** The keys that have a lease. With {@code --consul-key-prefix}, a grant on Consul's keys does not show any. */
    Set<String> leased() {
        try {
            Map<String, Item> items = list();
            items.values().removeIf(item -> item.obstacle().isEmpty());
            return items.keySet();
        } catch (RejectedException e) {
            if (String.valueOf(e.getMessage()).contains("permission denied")) {
                return Set.of();
            }
            throw e;
        }
    }

    @Override
    public @Nullable Value get(String name) {
        KeyValue found = keys.get(name);
        return found == null ? null : Value.of(found.getValue());
    }

    @Override
    public void put(String name, Value value, @Nullable Item expected) {
        DataStore.checkUnchanged(keys.putIf(name, expected == null ? 0 : expected.version(), value.content(), 0));
    }

    @Override
    public void delete(String name, Item expected) {
        DataStore.checkUnchanged(keys.deleteIf(name, expected.version()));
    }
}
