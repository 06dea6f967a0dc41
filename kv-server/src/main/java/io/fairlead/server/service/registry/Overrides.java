package io.fairlead.server.service.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What an operator has set for an instance. It takes precedence over what the instance reports, and re-registration does not change
 * it.
 *
 * @param status replaces the status while the instance reports {@code UP} or {@code OUT_OF_SERVICE}; null if not set
 * @param reason why the status is set; may be empty
 * @param draining whether the instance is drained
 * @param weight null if not set
 * @param zone null if not set
 * @param metadata entries that are added or replaced
 * @param removedMetadata names of reported entries that are hidden
 */
public record Overrides(
        @Nullable InstanceStatus status,
        String reason,
        boolean draining,
        @Nullable Double weight,
        @Nullable String zone,
        Map<String, String> metadata,
        Set<String> removedMetadata) {
    /** Nothing is set. */
    public static final Overrides NONE = new Overrides(null, "", false, null, null, Map.of(), Set.of());

    /** Fills in what JSON omits, and sorts so that equal values are stored as equal bytes. */
    public Overrides {
        reason = Objects.requireNonNullElse(reason, "");
        metadata = PackedMap.of(Objects.requireNonNullElse(metadata, Map.of()));
        removedMetadata = removedMetadata == null || removedMetadata.isEmpty()
                ? Set.of()
                : Collections.unmodifiableSet(new TreeSet<>(removedMetadata));
    }

    /** Whether nothing is set. */
    public boolean isEmpty() {
        return this == NONE || equals(NONE);
    }

    /** With another status and no reason; null unsets it. */
    public Overrides withStatus(@Nullable InstanceStatus value) {
        return withStatus(value, "");
    }

    /** With another status and the reason for it. */
    public Overrides withStatus(@Nullable InstanceStatus value, String why) {
        return new Overrides(value, why, draining, weight, zone, metadata, removedMetadata);
    }

    /** Drained or not. */
    public Overrides withDraining(boolean value) {
        return new Overrides(status, reason, value, weight, zone, metadata, removedMetadata);
    }

    /** With another weight; null unsets it. */
    public Overrides withWeight(@Nullable Double value) {
        return new Overrides(status, reason, draining, value, zone, metadata, removedMetadata);
    }

    /** With another zone; null unsets it. */
    public Overrides withZone(@Nullable String value) {
        return new Overrides(status, reason, draining, weight, value, metadata, removedMetadata);
    }

    /** With exactly these entries set, and none hidden. */
    public Overrides withMetadata(Map<String, String> entries) {
        return new Overrides(status, reason, draining, weight, zone, entries, Set.of());
    }

    /** With the entries of {@code set} added to those that are set, and those of {@code removed} neither set nor visible. */
    public Overrides mergeMetadata(Map<String, String> set, Set<String> removed) {
        Map<String, String> entries = new TreeMap<>(metadata);
        entries.putAll(set);
        entries.keySet().removeAll(removed);
        Set<String> hidden = new TreeSet<>(removedMetadata);
        hidden.removeAll(set.keySet());
        hidden.addAll(removed);
        return new Overrides(status, reason, draining, weight, zone, entries, hidden);
    }

    boolean changesMetadata() {
        return !metadata.isEmpty() || !removedMetadata.isEmpty();
    }

    /** The metadata that clients see. */
    Map<String, String> applyTo(Map<String, String> reported) {
        if (!changesMetadata()) {
            return reported;
        }
        Map<String, String> entries = new TreeMap<>(reported);
        entries.keySet().removeAll(removedMetadata);
        entries.putAll(metadata);
        return PackedMap.of(entries);
    }
}
