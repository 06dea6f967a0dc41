package io.fairlead.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.ServiceAvailability;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.review.ChangeRequest;
import io.fairlead.server.service.webhook.WebhookRecords.Stored;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a part of the store's history into writes to the queues. A second scan of the same part yields the same keys, so
 * the writes need not be atomic.
 *
 * <p><b>Threads:</b> one that allows long reads.
 */
final class EventScan {
    private static final KeyRange SOURCES = KeyRange.between(
            SystemKeys.CONFIG.getBytes(UTF_8),
            StoreOps.range(SystemKeys.REVIEW_REQUESTS).to());
    private static final int MAX_CHANGES = 20_000;
    private static final int MAX_STEPS = 500;

    private final KvStore store;
    private final EventFactory factory;
    private final ServiceAvailability availability;
    private final Map<String, List<Stored>> byNamespace;
    private final List<Step> steps = new ArrayList<>();

    /** The revision of each down marker as the steps leave it; 0 if there is none. */
    private final Map<String, Long> markers = new HashMap<>();

    private final Set<Stored> withNewMarkers = new HashSet<>();
    private long through;

    /** Writes, by key, that must be applied together, and only if the webhook is unchanged. Any step moves the stored cursor. */
    record Step(Stored owner, Map<String, RequestOp> writes) {}

    /** The steps for all revisions up to {@code through}. */
    record Result(List<Step> steps, long through) {}

    private record DownMarker(String group, String service, long revision) {
        DownMarker {
            requireNonNull(group);
            requireNonNull(service);
        }
    }

    /** {@code hooks} are those at the revision {@code through}. */
    EventScan(KvStore store, EventFactory factory, List<Stored> hooks, long through) {
        this.store = store;
        this.factory = factory;
        this.availability = new ServiceAvailability(store);
        this.byNamespace = hooks.stream()
                .collect(Collectors.groupingBy(one -> one.hook().id().namespace()));
        this.through = through;
    }

    /** {@code registry} is the one at about the revision {@code after}, if it is known. */
    Result run(long after, @Nullable RegistrySnapshot registry) {
        long compacted = store.compactedRevision();
        if (after < compacted) {
            recoverCompacted(after, compacted, registry);
        } else {
            long last = RefusedException.throwIfError(store.changes(
                            SOURCES,
                            after + 1,
                            false,
                            MAX_CHANGES,
                            event -> accept(event, event.getKv().getModRevision() - 1)))
                    .revision();
            through = Math.min(through, last);
        }
        withNewMarkers.forEach(this::trimMarkers);
        return new Result(steps, through);
    }

    /** Versions and requests are keys that outlive a compaction. Of a request or service, only the last state is found. */
    private void recoverCompacted(long after, long compacted, @Nullable RegistrySnapshot registry) {
        if (compacted > through) {
            through = after; // The compaction is newer than the list of webhooks.
            return;
        }
        through = compacted;
        List<KeyValue> written = new ArrayList<>();
        Stream.concat(
                        Stream.of(StoreOps.range(SystemKeys.REVIEW_REQUESTS)),
                        byNamespace.keySet().stream().map(name -> ChangeFeed.rangeOf(Optional.of(name))))
                .forEach(range -> written.addAll(StoreOps.read(
                                store,
                                RangeRequest.newBuilder()
                                        .setKey(ByteString.copyFrom(range.from()))
                                        .setRangeEnd(ByteString.copyFrom(requireNonNull(range.to())))
                                        .setRevision(compacted)
                                        .setMinModRevision(after + 1)
                                        .setKeysOnly(true))
                        .getKvsList()));
        written.sort(Comparator.comparingLong(KeyValue::getModRevision));
        for (KeyValue key : written) {
            if (key.getModRevision() <= through) {
                WebhookRecords.get(store, key.getKey(), compacted)
                        .ifPresent(
                                entry -> accept(Event.newBuilder().setKv(entry).build(), 0));
            }
        }
        if (through < compacted) {
            return;
        }
        Set<ServiceKey> services = new TreeSet<>();
        if (registry != null) {
            registry.services().stream()
                    .filter(one -> !followers(one.key(), compacted).isEmpty()
                            && one.health().live() > 0)
                    .forEach(one -> services.add(one.key()));
        }
        services.stream()
                .filter(one -> !availability.isUp(one, compacted))
                .forEach(one -> setState(one, false, compacted));
        byNamespace.forEach((namespace, hooks) -> hooks.stream()
                .flatMap(one -> storedMarkers(one).stream())
                .map(marker -> new ServiceKey(namespace, marker.group, marker.service))
                .distinct()
                .filter(one -> availability.isUp(one, compacted))
                .forEach(one -> setState(one, true, compacted)));
    }

    /** {@code previous} is the revision before the event; 0 if it is compacted. */
    private void accept(Event event, long previous) {
        KeyValue entry = event.getKv();
        long revision = entry.getModRevision();
        if (revision > through) {
            return;
        }
        String key = entry.getKey().toStringUtf8();
        if (key.startsWith(SystemKeys.CONFIG)) {
            ChangeFeed.changeOf(event)
                    .ifPresent(change -> hooksOf(change.id().namespace()).stream()
                            .filter(one -> one.hook().sends(EventType.DOCUMENT_CHANGED, revision))
                            .forEach(one -> addStep(
                                    one,
                                    EventType.DOCUMENT_CHANGED,
                                    revision,
                                    key,
                                    factory.document(change),
                                    Map.of())));
        } else if (key.startsWith(SystemKeys.REVIEW_REQUESTS) && event.getType() == Event.EventType.PUT) {
            WebhookRecords.decode(entry, ChangeRequest.class).ifPresent(request -> onRequest(entry, request, previous));
        } else if (key.startsWith(SystemKeys.INSTANCES)) {
            ServiceAvailability.serviceOf(entry.getKey())
                    .filter(service -> !followers(service, revision).isEmpty())
                    .ifPresent(service -> availability
                            .stateAfter(service, event)
                            .ifPresent(isUp -> setState(service, isUp, revision)));
        }
        if (steps.size() >= MAX_STEPS) {
            through = revision;
        }
    }

    private List<Stored> hooksOf(String namespace) {
        return byNamespace.getOrDefault(namespace, List.of());
    }

    private List<Stored> followers(ServiceKey service, long revision) {
        return hooksOf(service.namespace()).stream()
                .filter(one -> one.hook().followsServices(revision))
                .toList();
    }

    private void onRequest(KeyValue entry, ChangeRequest request, long previous) {
        long revision = entry.getModRevision();
        EventType type = switch (request.state()) {
            case "open" -> EventType.REQUEST_WAITING;
            case "approved" -> EventType.REQUEST_APPROVED;
            case "published" -> EventType.REQUEST_PUBLISHED;
            default -> EventType.REQUEST_CLOSED;
        };
        WebhookEvent event =
                MalformedRecords.parseOrSkip("change request", entry, any -> factory.request(type, request, revision));
        if (event == null) {
            return;
        }
        boolean isSameStep = previous > 0
                && WebhookRecords.get(store, entry.getKey(), previous)
                        .flatMap(old -> WebhookRecords.decode(old, ChangeRequest.class))
                        .filter(old -> old.state().equals(request.state())
                                && (request.closing() != null
                                        || (request.draft().equals(old.draft())
                                                && Objects.equals(request.approval(), old.approval()))))
                        .isPresent();
        for (Stored one : hooksOf(request.namespace())) {
            if (!isSameStep) {
                addStep(one, type, revision, entry.getKey().toStringUtf8(), event, Map.of());
            } else if (one.hook().sends(type, revision)) {
                // The cursor must pass it, because after a compaction it would look like a new step.
                steps.add(new Step(one, Map.of()));
            }
        }
    }

    private void setState(ServiceKey service, boolean isUp, long revision) {
        for (Stored one : followers(service, revision)) {
            String key = one.hook().id().downKey(service);
            long downSince = markers.computeIfAbsent(
                    key,
                    any -> WebhookRecords.get(store, key)
                            .flatMap(entry -> WebhookRecords.decode(entry, DownMarker.class))
                            .map(DownMarker::revision)
                            .orElse(0L));
            // A marker of a later revision is from an interrupted scan, which has queued this change already.
            if (downSince >= revision || isUp == (downSince == 0)) {
                continue;
            }
            markers.put(key, isUp ? 0 : revision);
            if (!isUp) {
                withNewMarkers.add(one);
            }
            EventType type = isUp ? EventType.SERVICE_RECOVERED : EventType.SERVICE_DOWN;
            addStep(
                    one,
                    type,
                    revision,
                    key,
                    factory.service(type, service, revision, store.timeOf(revision)),
                    Map.of(
                            key,
                            isUp
                                    ? StoreOps.delete(key)
                                    : WebhookRecords.put(
                                            key, new DownMarker(service.group(), service.service(), revision))));
        }
    }

    private List<DownMarker> storedMarkers(Stored owner) {
        List<DownMarker> found = new ArrayList<>();
        StoreOps.scan(
                store,
                StoreOps.range(owner.hook().id().downPrefix()),
                0,
                entry -> WebhookRecords.decode(entry, DownMarker.class).ifPresent(found::add));
        return found;
    }

    /** Jobs with unique names never recover. */
    private void trimMarkers(Stored owner) {
        WebhookId id = owner.hook().id();
        if (WebhookLimits.DOWN_SERVICES.isExceededBy(WebhookRecords.count(store, id.downPrefix()))) {
            storedMarkers(owner).stream()
                    .sorted(Comparator.comparingLong(DownMarker::revision).reversed())
                    .skip(WebhookLimits.DOWN_SERVICES.max())
                    .map(marker -> id.downKey(new ServiceKey(id.namespace(), marker.group, marker.service)))
                    .filter(key -> !markers.containsKey(key))
                    .forEach(key -> steps.add(new Step(owner, Map.of(key, StoreOps.delete(key)))));
        }
    }

    private void addStep(
            Stored owner,
            EventType type,
            long revision,
            String subject,
            WebhookEvent event,
            Map<String, RequestOp> marker) {
        Webhook hook = owner.hook();
        Map<String, RequestOp> writes = new HashMap<>(marker);
        if (hook.sends(type, revision)) {
            String hash =
                    HexFormat.of().formatHex(Hashes.sha256().digest((hook.salt() + subject).getBytes(UTF_8)), 0, 8);
            // Within a revision, a request precedes its documents, and losses precede recoveries.
            boolean isSecond = type == EventType.DOCUMENT_CHANGED || type == EventType.SERVICE_RECOVERED;
            String key = hook.id().queuePrefix(revision) + (isSecond ? "1-" : "0-") + hash;
            writes.put(key, WebhookRecords.put(key, event.withId("msg_" + revision + "_" + hash)));
        }
        if (!writes.isEmpty()) {
            steps.add(new Step(owner, writes));
        }
    }
}
