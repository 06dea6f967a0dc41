package io.fairlead.cli.kvctl.bridge;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.DataStore.Item;
import io.fairlead.cli.kvctl.bridge.DataStore.Value;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the lists in which Dubbo looks up the applications that provide an interface. Without them, a consumer does not
 * find the copy of an application. Providers on both sides add to the lists and never remove, so both get the union.
 */
public record DubboMappings(DataStore local, DataStore peer, Predicate<String> isSelected, BooleanSupplier isNeeded)
        implements Consumer<Round> {
    private static final Pattern NAME = Pattern.compile("(/dubbo/)?mapping/([\\w$]+\\.)*[A-Z][\\w$]*");

    /** Whether a znode or a document is at Dubbo's place, and is named like an interface. */
    public static boolean isMapping(String name) {
        return NAME.matcher(name).matches();
    }

    @Override
    public void accept(Round round) {
        if (isNeeded.getAsBoolean()) {
            Map<String, Item> here = local.list();
            Map<String, Item> there = peer.list();
            Stream.concat(here.keySet().stream(), there.keySet().stream())
                    .distinct()
                    .filter(isSelected.and(DubboMappings::isMapping))
                    .forEach(name -> merge(round, name, here.get(name), there.get(name)));
        }
    }

    private void merge(Round round, String name, @Nullable Item here, @Nullable Item there) {
        if (here != null && there != null && here.digest().equals(there.digest())) {
            return;
        }
        String atLocal = text(local.get(name));
        String atPeer = text(peer.get(name));
        String union = Stream.of((atLocal + "," + atPeer).split(",", -1))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .distinct()
                .sorted()
                .collect(Collectors.joining(","));
        Value value = new Value(ByteString.copyFromUtf8(union), "", Map.of("type", "text"));
        if (!union.equals(atLocal)) {
            round.write(name, "add the peer's Dubbo applications", () -> local.put(name, value, here));
        }
        if (!union.equals(atPeer)) {
            round.write(name, "add Dubbo applications at the peer", () -> peer.put(name, value, there));
        }
    }

    private static String text(@Nullable Value value) {
        return value == null ? "" : value.content().toStringUtf8();
    }
}
