package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Finds out which namespaces exist, for protocols whose clients must tell a missing one from a forbidden one. */
public final class NamespaceLookup {
    private NamespaceLookup() {}

    /**
     * Returns the names whose namespaces have a document. The caller needs no permission in these namespaces, and
     * learns nothing else about them.
     */
    public static CompletionStage<List<String>> withDocuments(Replica replica, Caller caller, List<String> names) {
        return replica.read(
                caller,
                Need.listing(KeyRange.ofPrefix(ConfigKeys.ROOT.toByteArray())),
                Freshness.LINEARIZABLE,
                Length.LONG,
                store -> names.stream()
                        .filter(name -> PagedScan.firstKey(
                                        store, new DocumentScope(name, Optional.empty(), Optional.empty()).range(), 0)
                                .isPresent())
                        .toList());
    }
}
