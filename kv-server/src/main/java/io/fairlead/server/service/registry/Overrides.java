package io.fairlead.server.service.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What an operator has set for an instance. It takes precedence over what the instance reports, and re-registration does not change
 * it.
 *
 * @param status replaces the status while the instance reports {@code UP} or {@code OUT_OF_SERVICE}; null if not set
 * @param reason why the status is set; may be empty
 * @param keptOn if the status outlasts a deregistration, the instance's host when it was set; otherwise empty
 * @param draining whether the instance is drained
 * @param drainReason why it is drained; may be empty
 * @param weight null if not set
 * @param zone null if not set
 * @param metadata entries that are added or replaced
 * @param removedMetadata names of reported entries that are hidden
 * @param shortLived the values that {@link ShortLivedOverrides} ends: "status", "weight", or "metadata." and a name
 */
public record Overrides(
        @Nullable InstanceStatus status,
        String reason,
        String keptOn,
        boolean draining,
        String drainReason,
        @Nullable Double weight,
        @Nullable String zone,
        Map<String, String> metadata,
        Set<String> removedMetadata,
        Set<String> shortLived) {
    private static final String STATUS = "status";
    private static final String WEIGHT = "weight";
    private static final String METADATA = "metadata.";

    /** Nothing is set. */
    public static final Overrides NONE =
            new Overrides(null, "", "", false, "", null, null, Map.of(), Set.of(), Set.of());

    /** Fills in what JSON omits, and sorts so that equal values are stored as equal bytes. */
    public Overrides {
        reason = Objects.requireNonNullElse(reason, "");
        metadata = PackedMap.of(Objects.requireNonNullElse(metadata, Map.of()));
        removedMetadata = removedMetadata == null || removedMetadata.isEmpty()
                ? Set.of()
                : Collections.unmodifiableSet(new TreeSet<>(removedMetadata));
        shortLived = shortLived.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(shortLived));
    }

    /** Whether nothing is set. */
    public boolean isEmpty() {
        return this == NONE || equals(NONE);
    }

    /** With another status and no reason; null unsets it. */
    public Overrides withStatus(@Nullable InstanceStatus value) {
        return withStatus(value, "");
    }

    /** With another status and the reason for it. An application that marks itself does not replace a kept mark. */
    public Overrides withStatus(@Nullable InstanceStatus value, String why) {
        boolean staysKept = isKept() && value != null && value != InstanceStatus.UP;
        return new Overrides(
                value,
                staysKept ? reason : why,
                staysKept ? keptOn : "",
                draining,
                drainReason,
                weight,
                zone,
                metadata,
                removedMetadata,
                shortLivedExcept(STATUS::equals));
    }

    /** Out of service, also after a deregistration. An empty reason leaves the present one. */
    public Overrides keptOutOfService(String host, String why) {
        return new Overrides(
                InstanceStatus.OUT_OF_SERVICE,
                why.isEmpty() ? reason : why,
                host,
                draining,
                drainReason,
                weight,
                zone,
                metadata,
                removedMetadata,
                shortLivedExcept(STATUS::equals));
    }

    boolean isKept() {
        return !keptOn.isEmpty();
    }

    /** What a deregistration leaves. Applications set the other overrides themselves when they shut down. */
    Overrides afterDeregistration() {
        return isKept() ? NONE.keptOutOfService(keptOn, reason) : NONE;
    }

    /** Drained. An empty reason leaves the present one. */
    public Overrides drained(String why) {
        return new Overrides(
                status,
                reason,
                keptOn,
                true,
                why.isEmpty() ? drainReason : why,
                weight,
                zone,
                metadata,
                removedMetadata,
                shortLived);
    }

    /** Drained or not. */
    public Overrides withDraining(boolean value) {
        return new Overrides(
                status,
                reason,
                keptOn,
                value,
                value ? drainReason : "",
                weight,
                zone,
                metadata,
                removedMetadata,
                shortLived);
    }

    /** With another weight; null unsets it. */
    public Overrides withWeight(@Nullable Double value) {
        return new Overrides(
                status,
                reason,
                keptOn,
                draining,
                drainReason,
                value,
                zone,
                metadata,
                removedMetadata,
                shortLivedExcept(WEIGHT::equals));
    }

    /** With another zone; null unsets it. */
    public Overrides withZone(@Nullable String value) {
        return new Overrides(
                status, reason, keptOn, draining, drainReason, weight, value, metadata, removedMetadata, shortLived);
    }

    /** With exactly these entries set, and none hidden. */
    public Overrides withMetadata(Map<String, String> entries) {
        return new Overrides(
                status,
                reason,
                keptOn,
                draining,
                drainReason,
                weight,
                zone,
                entries,
                Set.of(),
                shortLivedExcept(name -> name.startsWith(METADATA)));
    }

    /** With the entries of {@code set} added to those that are set, and those of {@code removed} neither set nor visible. */
    public Overrides mergeMetadata(Map<String, String> set, Set<String> removed) {
        Map<String, String> entries = new TreeMap<>(metadata);
        entries.putAll(set);
        entries.keySet().removeAll(removed);
        Set<String> hidden = new TreeSet<>(removedMetadata);
        hidden.removeAll(set.keySet());
        hidden.addAll(removed);
        return new Overrides(
                status,
                reason,
                keptOn,
                draining,
                drainReason,
                weight,
                zone,
                entries,
                hidden,
                shortLivedExcept(name -> isEntryOf(name, set.keySet()) || isEntryOf(name, removed)));
    }

    private Set<String> shortLivedExcept(Predicate<String> isReplaced) {
        return shortLived.isEmpty()
                ? shortLived
                : shortLived.stream().filter(isReplaced.negate()).collect(Collectors.toSet());
    }

    private static boolean isEntryOf(String name, Set<String> entries) {
        return name.startsWith(METADATA) && entries.contains(name.substring(METADATA.length()));
    }

    /**
     * Makes the values short-lived that differ from those of {@code before}. The others keep their lifetime, because
     * consoles send back all values that they have read.
     */
    public Overrides shortLivedSince(Overrides before) {
        Map<String, Object> old = before.expirableValues();
        Set<String> names = new TreeSet<>();
        expirableValues().forEach((name, value) -> {
            if (!value.equals(old.get(name)) || before.shortLived.contains(name)) {
                names.add(name);
            }
        });
        return new Overrides(
                status, reason, keptOn, draining, drainReason, weight, zone, metadata, removedMetadata, names);
    }

    private Map<String, Object> expirableValues() {
        Map<String, Object> values = new TreeMap<>();
        metadata.forEach((name, value) -> values.put(METADATA + name, value));
        if (status != null && !isKept()) {
            values.put(STATUS, status);
        }
        if (weight != null) {
            values.put(WEIGHT, weight);
        }
        return values;
    }

    Overrides withoutShortLived() {
        Map<String, String> entries = new TreeMap<>(metadata);
        entries.keySet().removeIf(name -> shortLived.contains(METADATA + name));
        Overrides rest = new Overrides(
                status,
                reason,
                keptOn,
                draining,
                drainReason,
                shortLived.contains(WEIGHT) ? null : weight,
                zone,
                entries,
                removedMetadata,
                Set.of());
        return shortLived.contains(STATUS) ? rest.withStatus(null) : rest;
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
