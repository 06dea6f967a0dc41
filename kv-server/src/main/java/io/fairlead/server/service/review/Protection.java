package io.fairlead.server.service.review;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.apply.ProtectionChecker;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and sets whether a namespace requires approval. {@link ProtectionChecker} enforces it.
 *
 * @param replica has the store
 */
public record Protection(Replica replica) {
    private static final Logger LOG = LoggerFactory.getLogger(Protection.class);

    static String key(String namespace) {
        DocumentId.checkName("namespace", namespace);
        return ProtectionChecker.PROTECTIONS + namespace;
    }

    static String prefixOf(String namespace) {
        return new String(
                DocumentScope.withHistory(List.of(namespace), false).get(0).from(), UTF_8);
    }

    static boolean isOn(KvStore store, String namespace) {
        return StoreOps.read(store, StoreOps.key(key(namespace))).getKvsCount() > 0;
    }

    /** Returns whether a namespace is protected. */
    public CompletionStage<Boolean> isOn(Caller caller, String namespace) {
        return replica.read(
                caller,
                Need.listing(StoreOps.range(prefixOf(namespace))),
                Freshness.LINEARIZABLE,
                Length.SHORT,
                store -> isOn(store, namespace));
    }

    /** Returns what weakens the protection of a namespace. It names tokens, so only administrators get it. */
    public CompletionStage<List<String>> warnings(Caller caller, String namespace) {
        return ServerReads.localLong(replica, store -> {
            Rights rights = replica.rights(caller);
            List<String> warnings = new ArrayList<>();
            if ((rights.isRoot() || rights.administered().contains(namespace)) && isOn(store, namespace)) {
                warnings.addAll(SetupWarnings.of(store.accounts(), namespace));
                if (!replica.supports(Feature.APPROVERS)) {
                    warnings.add(
                            "Members of the previous release let the holder of a token approve its requests. Upgrade all members.");
                }
            }
            return warnings;
        });
    }

    /** Protects a namespace, which need not exist yet, or ends its protection. Requires the root role. */
    public CompletionStage<?> set(Caller caller, String namespace, boolean isOn) {
        return replica.read(
                        caller,
                        Need.ROOT,
                        Freshness.LINEARIZABLE,
                        Length.SHORT,
                        store -> isOn
                                ? protect(namespace)
                                : TxnRequest.newBuilder().addSuccess(StoreOps.delete(key(namespace))))
                .thenCompose(txn -> AtomicWrites.executeReviewed(
                        replica,
                        caller,
                        AtomicWriteRequest.newBuilder().setTxn(txn).build()))
                .thenAccept(response -> {
                    if (!response.getSucceeded()) {
                        throw ConfigException.conflict(
                                "a key below " + prefixOf(namespace)
                                        + " has a lease, whose end would delete it without approval; publish or delete it first");
                    }
                    LOG.info(
                            "namespace protection set: namespace={} protected={} user={}",
                            namespace,
                            isOn,
                            replica.user(caller));
                });
    }

    private TxnRequest.Builder protect(String namespace) {
        requireFeature(replica);
        if (!replica.accounts().isEnabled()) {
            throw ConfigException.conflict("approval by a second person needs authentication; enable it first");
        }
        RangeRequest.Builder keys = StoreOps.prefix(prefixOf(namespace));
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(keys.getKey())
                        .setRangeEnd(keys.getRangeEnd())
                        .setTarget(Compare.CompareTarget.LEASE)
                        .setLease(0))
                .addSuccess(StoreOps.put(key(namespace), keys.getKey(), 0));
    }

    static void requireFeature(Replica replica) {
        if (!replica.supports(Feature.CHANGE_REQUESTS)) {
            throw ConfigException.conflict(
                    "change requests need feature level " + Feature.CHANGE_REQUESTS.level() + "; upgrade all members");
        }
    }
}
