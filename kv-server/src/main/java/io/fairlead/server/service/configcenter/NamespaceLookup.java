package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Finds out which namespaces exist, for protocols whose clients must tell a missing one from a forbidden one. */
public final class NamespaceLookup {
    private NamespaceLookup() {}

    /**
     * Returns the names that have a key in one of their ranges. The caller needs no permission in these namespaces, and
     * learns nothing else about them.
     */
    public static CompletionStage<List<String>> existing(
            Replica replica, Caller caller, List<String> names, Function<String, List<KeyRange>> ranges) {
        return replica.read(
                caller,
                Need.listing(KeyRange.ofPrefix(ConfigKeys.ROOT.toByteArray())),
                Freshness.LINEARIZABLE,
                Length.LONG,
                store -> names.stream()
                        .filter(name -> ranges.apply(name).stream()
                                .anyMatch(range ->
                                        PagedScan.firstKey(store, range, 0).isPresent()))
                        .toList());
    }
}
