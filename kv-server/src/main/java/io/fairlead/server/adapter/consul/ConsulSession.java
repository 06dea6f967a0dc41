package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.service.registry.ConsulAttributes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Consul session, which can hold locks. Stored as JSON, so the component names are part of the storage format.
 *
 * @param id a UUID
 * @param name the display name
 * @param node the client's node
 * @param ttlSeconds the session's TTL; 0 if it lasts until it is destroyed
 * @param lockDelayMillis how long its locks cannot be acquired after it has ended
 * @param deletes whether the keys that it holds are deleted when it ends
 * @param lease the lease of its record and its locks; 0 if it has neither a TTL nor an API token
 * @param restLease the lock delay lease, which outlives {@code lease} by the delay; 0 if there is no TTL or no delay,
 *     and from feature level 3, where {@link LockDelayTimer} replaces it
 * @param revision the creation revision; 0 in the stored record
 * @param owner the user who created it; empty if authentication was disabled, or below feature level 2, whose members
 *     cannot parse a record with this field
 * @param terms its checks; null if it was created below feature level 2
 * @param isEnding whether it is being destroyed, and can no longer acquire locks or be renewed
 */
record ConsulSession(
        String id,
        String name,
        String node,
        long ttlSeconds,
        long lockDelayMillis,
        boolean deletes,
        long lease,
        long restLease,
        long revision,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String owner,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable SessionTerms terms,
        @JsonIgnore boolean isEnding) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Precedes the JSON. Members of the previous release cannot parse such a record, so they give the session no locks either. */
    private static final String ENDING = "ending ";

    ConsulSession {
        owner = Objects.requireNonNullElse(owner, "");
    }

    /** Parses a stored session; null if an etcd client has overwritten the record with something else. */
    static @Nullable ConsulSession parse(KeyValue record) {
        return MalformedRecords.parseOrSkip("Consul session", record, ConsulSession::parseOrThrow);
    }

    private static ConsulSession parseOrThrow(KeyValue record) {
        String text = record.getValue().toStringUtf8();
        boolean isEnding = text.startsWith(ENDING);
        ConsulSession stored =
                ConsulAttributes.fromJson(text.substring(isEnding ? ENDING.length() : 0), ConsulSession.class);
        if (Stream.of(stored.id, stored.name, stored.node).anyMatch(Objects::isNull)
                || !record.getKey().equals(KvLayout.bytes(stored.storeKey()))) {
            throw new IllegalArgumentException("a field is missing, or the id is not that of the key");
        }
        if (stored.ttlSeconds < 0
                || stored.lockDelayMillis < 0
                || stored.lockDelayMillis > ConsulLimits.LOCK_DELAY.max() * 1000) {
            throw new IllegalArgumentException("the TTL or the lock delay is out of range");
        }
        return stored.with(record.getCreateRevision(), isEnding);
    }

    private ConsulSession with(long created, boolean ending) {
        return new ConsulSession(
                id, name, node, ttlSeconds, lockDelayMillis, deletes, lease, restLease, created, owner, terms, ending);
    }

    boolean isOwnedBy(String user) {
        return !owner.isEmpty() && owner.equals(user);
    }

    ConsulSession asEnding() {
        return with(revision, true);
    }

    String storeKey() {
        return KvLayout.SESSIONS + id;
    }

    List<SessionTerms.Binding> bindings() {
        return terms == null ? List.of() : terms.bindings();
    }

    /** The keys of its {@link KvLayout#BINDINGS}. */
    Stream<String> bindingKeys() {
        return bindings().stream()
                .map(binding -> KvLayout.bindingsOf(binding.key()) + id)
                .distinct();
    }

    ByteString toStoredValue() {
        return KvLayout.bytes((isEnding ? ENDING : "") + ConsulMetadata.toJson(with(0, false)));
    }

    long lockDelaySeconds() {
        return (lockDelayMillis + 999) / 1000;
    }

    /** Formats the session for API responses. */
    ObjectNode toApiJson() {
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.put("ID", id);
        json.put("Name", name);
        json.put("Node", node);
        json.put("LockDelay", lockDelayMillis * NANOS_PER_MILLI);
        json.put("Behavior", deletes ? "delete" : "release");
        json.put(
                "TTL", terms != null && !terms.ttl().isEmpty() ? terms.ttl() : ttlSeconds == 0 ? "" : ttlSeconds + "s");
        if (terms != null && !terms.checks().isEmpty()) {
            terms.checks().forEach(json.putArray("Checks")::add);
        }
        (terms == null ? SessionTerms.DEFAULT_CHECKS : terms.nodeChecks()).forEach(json.putArray("NodeChecks")::add);
        if (terms == null || terms.serviceChecks().isEmpty()) {
            json.putNull("ServiceChecks");
        } else {
            ArrayNode serviceChecks = json.putArray("ServiceChecks");
            terms.serviceChecks()
                    .forEach(check ->
                            serviceChecks.addObject().put("ID", check).put("Namespace", terms.namespaceOf(check)));
        }
        json.put("CreateIndex", revision).put("ModifyIndex", revision);
        return json;
    }
}
