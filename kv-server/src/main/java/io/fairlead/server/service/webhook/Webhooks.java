package io.fairlead.server.service.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.DirectWriteCheck;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.healthcheck.FilteredHttpClient;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.webhook.WebhookRecords.Stored;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lists, changes and tests webhooks, which the administrators of their namespace may do. Only root allows hosts.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class Webhooks {
    private final Replica replica;
    private final EventFactory factory;
    private final ReceiverClient client;
    private final WebhookDispatcher dispatcher;
    private final Set<WebhookId> beingTested = ConcurrentHashMap.newKeySet();

    /** A webhook with its state. {@code refusal} is empty while its host is allowed. */
    public record View(Webhook hook, long revision, DeliveryStatus status, long pending, String refusal) {}

    /** The webhooks that a caller administers, and the allowed hosts. */
    public record Listing(List<View> webhooks, List<String> hosts) {}

    /** The result of {@link #set}. */
    public record Saved(View view, boolean isNew, boolean hasGeneratedSecret) {}

    /** Starts the deliveries. {@code consoleUrl} is the base of links, and ends with a slash. */
    public Webhooks(
            Replica replica,
            Registry registry,
            LeaderJobs jobs,
            FilteredHttpClient http,
            Supplier<String> consoleUrl,
            Clock clock) {
        this.replica = replica;
        factory = new EventFactory(consoleUrl, clock);
        client = new ReceiverClient(http, clock);
        dispatcher = new WebhookDispatcher(replica, jobs, new EventCollector(replica, registry, factory), client);
        replica.admission().checkDirectWrites(SystemKeys.WEBHOOKS_ROOT, new OnlyRootWrites());
        replica.admission().checkDirectWrites(SystemKeys.MIRRORED + "webhooks/", new OnlyRootWrites());
    }

    /** {@return the source of the statistics} */
    public WebhookDispatcher dispatcher() {
        return dispatcher;
    }

    /** {@return the permission for the webhooks of a namespace} */
    public static Need administering(String namespace) {
        return (rights, attached) -> administers(rights, namespace);
    }

    private static boolean administers(Rights rights, String namespace) {
        return rights.isRoot() || rights.administered().contains(namespace);
    }

    /** Lists the webhooks of one namespace, or of all that the caller administers if it is empty. */
    public CompletionStage<Listing> list(Caller caller, String namespace) {
        return withStore(caller, namespace.isEmpty() ? Need.ADMINISTRATOR : administering(namespace), store -> {
            Rights rights = replica.rights(caller);
            AllowedHosts hosts = AllowedHosts.read(store);
            return completedFuture(new Listing(
                    WebhookRecords.all(store, 0).stream()
                            .filter(one -> namespace.isEmpty()
                                    ? administers(rights, one.hook().id().namespace())
                                    : namespace.equals(one.hook().id().namespace()))
                            .map(one -> view(store, one, hosts))
                            .toList(),
                    hosts.patterns()));
        });
    }

    private static View view(KvStore store, Stored stored, AllowedHosts hosts) {
        EventQueue queue = new EventQueue(store, stored.hook().id());
        return new View(
                stored.hook(),
                stored.revision(),
                queue.status(),
                queue.size(),
                hosts.refusal(stored.hook().target()).orElse(""));
    }

    /** Creates or changes a webhook. Its pending events stay. */
    public CompletionStage<Saved> set(Caller caller, WebhookId id, WebhookEdit edit) {
        return OptimisticUpdate.run(
                "the webhooks",
                attempt -> withStore(caller, administering(id.namespace()), store -> trySet(store, caller, id, edit)));
    }

    private CompletionStage<Optional<Saved>> trySet(KvStore store, Caller caller, WebhookId id, WebhookEdit edit) {
        long now = store.currentRevision();
        long revision = WebhookRecords.get(store, id.settingsKey())
                .map(KeyValue::getModRevision)
                .orElse(0L);
        if (edit.known().orElse(revision) != revision) {
            throw ConfigException.conflict("the webhook " + id.name()
                    + (edit.known().orElse(0) == 0
                            ? " exists already"
                            : " was changed or removed meanwhile; load it again"));
        }
        Optional<Webhook> old = WebhookRecords.find(store, id).map(Stored::hook);
        Webhook hook = edit.applyTo(old, id, replica.randomId(), now, replica.user(caller));
        RequestOp put = WebhookRecords.put(id.settingsKey(), hook);
        WebhookLimits.SETTINGS.check(put.getRequestPut().getValue().size());
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(StoreOps.unchanged(id.settingsKey(), revision))
                .addSuccess(put);
        if (revision == 0) {
            requireSpace(store, WebhookLimits.PER_NAMESPACE, WebhookId.settingsPrefix(id.namespace()));
            requireSpace(store, WebhookLimits.TOTAL, SystemKeys.WEBHOOK_SETTINGS);
            txn.addCompare(StoreOps.unchangedSince(StoreOps.range(SystemKeys.WEBHOOK_SETTINGS), now));
        } else if (!hook.followsServices(Long.MAX_VALUE)) {
            txn.addSuccess(WebhookRecords.deleteAll(id.downPrefix()));
        }
        View view = view(store, new Stored(hook, revision), AllowedHosts.read(store));
        if (edit.url() != null && !view.refusal.isEmpty()) {
            throw ConfigException.invalid(view.refusal);
        }
        // Only to report a mistake early: each attempt checks the host and the address again.
        CompletionStage<Optional<String>> blocked = edit.url() == null
                ? completedFuture(Optional.empty())
                : client.http().refusalOfLiteral(hook.target());
        return CallerExecutor.resume(blocked)
                .thenCompose(refusal -> {
                    if (refusal.isPresent()) {
                        throw ConfigException.invalid(refusal.get());
                    }
                    return AtomicWrites.commit(
                            replica,
                            WritePlan.counted(caller),
                            writeIn(id).setTxn(txn).build());
                })
                .thenApply(written -> written.map(at -> new Saved(
                        new View(hook, at, view.status, view.pending, view.refusal),
                        old.isEmpty(),
                        edit.generatesSecret(old))));
    }

    private static void requireSpace(KvStore store, Limit limit, String prefix) {
        if (WebhookRecords.count(store, prefix) >= limit.max()) {
            throw limit.full(limit.maxText());
        }
    }

    /** The log can check only keys, which is enough to notice that the caller has lost the namespace meanwhile. */
    private static AtomicWriteRequest.Builder writeIn(WebhookId id) {
        return AtomicWriteRequest.newBuilder()
                .addPermissionKeys(ByteString.copyFrom(
                        ChangeFeed.rangeOf(Optional.of(id.namespace())).from()));
    }

    /** Removes a webhook with its pending events. */
    public CompletionStage<?> remove(Caller caller, WebhookId id) {
        AtomicWriteRequest.Builder write = writeIn(id).setIgnoresQuota(true);
        write.getTxnBuilder()
                .addCompare(StoreOps.exists(id.settingsKey()))
                .addSuccess(StoreOps.delete(id.settingsKey()))
                .addSuccess(WebhookRecords.deleteAll(id.statePrefix()));
        return withStore(
                        caller,
                        administering(id.namespace()),
                        store -> AtomicWrites.commit(replica, WritePlan.counted(caller), write.build()))
                .thenApply(written -> written.orElseThrow(() -> notFound(id)));
    }

    private static ConfigException notFound(WebhookId id) {
        return ConfigException.notFound("webhook " + id.name() + " not found in namespace " + id.namespace());
    }

    /** Sends a test event from this member, once and outside the queue. Returns the error; empty if it was acknowledged. */
    public CompletionStage<String> test(Caller caller, WebhookId id) {
        return withStore(caller, administering(id.namespace()), store -> {
            Webhook hook = WebhookRecords.find(store, id)
                    .orElseThrow(() -> notFound(id))
                    .hook();
            if (!beingTested.add(id)) {
                throw WebhookLimits.TESTS.busy(WebhookLimits.TESTS.maxText());
            }
            CompletionStage<String> sent = completedFuture(hook)
                    .<ReceiverClient.Outcome>thenCompose(any -> client.send(
                            hook,
                            AllowedHosts.read(store),
                            factory.test(id, replica.user(caller), store.currentRevision())))
                    .thenApply(ReceiverClient.Outcome::error)
                    .whenComplete((error, failure) -> beingTested.remove(id));
            return replica.auditWrite(caller, StoreOps.key(id.settingsKey()).build(), CallerExecutor.resume(sent));
        });
    }

    /** Lets webhooks call the hosts that match a pattern. */
    public CompletionStage<?> allow(Caller caller, String pattern) {
        return withStore(caller, Need.ROOT, store -> {
            String key = AllowedHosts.keyOf(pattern);
            if (WebhookRecords.get(store, key).isEmpty()) {
                requireSpace(store, WebhookLimits.HOSTS, SystemKeys.WEBHOOK_HOSTS);
            }
            return StoreOps.transact(
                    replica,
                    WritePlan.counted(caller),
                    TxnRequest.newBuilder().addSuccess(StoreOps.put(key, ByteString.EMPTY, 0)));
        });
    }

    /** Removes a pattern. The webhooks that needed it stay, and their attempts fail. */
    public CompletionStage<?> disallow(Caller caller, String pattern) {
        return withStore(caller, Need.ROOT, store -> {
                    String key = AllowedHosts.keyOf(pattern);
                    AtomicWriteRequest.Builder write =
                            AtomicWriteRequest.newBuilder().setIgnoresQuota(true);
                    write.getTxnBuilder().addCompare(StoreOps.exists(key)).addSuccess(StoreOps.delete(key));
                    return AtomicWrites.commit(replica, WritePlan.counted(caller), write.build());
                })
                .thenApply(written -> written.orElseThrow(
                        () -> ConfigException.notFound(pattern + " is not in the list of allowed hosts")));
    }

    private <T> CompletionStage<T> withStore(Caller caller, Need need, Function<KvStore, CompletionStage<T>> action) {
        return replica.read(caller, need, Freshness.LINEARIZABLE, Length.LONG, store -> {
                    if (!replica.supports(Feature.WEBHOOKS)) {
                        throw ConfigException.conflict(
                                "webhooks need feature level " + Feature.WEBHOOKS.level() + "; upgrade all members");
                    }
                    return action.apply(store);
                })
                .thenCompose(stage -> stage);
    }

    /** Otherwise a permission on all etcd keys would be enough to allow a host, or to have a forged event signed. */
    private static final class OnlyRootWrites implements DirectWriteCheck {
        @Override
        public Optional<String> refusal(Rights rights, PutRequest put) {
            return Optional.of("the keys below " + SystemKeys.WEBHOOKS_ROOT + " are reserved; use 'kvctl webhook'");
        }
    }
}
