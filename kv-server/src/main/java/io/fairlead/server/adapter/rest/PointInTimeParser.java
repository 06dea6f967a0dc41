package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.common.Durations;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Parses the point in time at which a request reads the registry: now, or as given by the query parameter
 * {@code revision}, {@code at} (a timestamp) or {@code ago} (a duration).
 */
record PointInTimeParser(Registry registry) {
    /**
     * The snapshot at the requested point in time. {@code ?consistent} makes a read of the current state linearizable.
     */
    CompletionStage<RegistrySnapshot> snapshot(WebRequest request, KeyRange range) {
        return pastRevision(request)
                .map(past -> past.thenCompose(revision -> registry.snapshotAt(request.caller(), range, revision)))
                .orElseGet(() -> registry.snapshot(request.caller(), range, freshness(request)));
    }

    /** Like {@link #snapshot}, but with only the instances that the caller may read. */
    CompletionStage<RegistrySnapshot> list(WebRequest request, KeyRange range) {
        return pastRevision(request)
                .map(past -> past.thenCompose(revision -> registry.listAt(request.caller(), range, revision)))
                .orElseGet(() -> registry.list(request.caller(), range, freshness(request)));
    }

    static Freshness freshness(WebRequest request) {
        return request.query().isEnabled("consistent") ? Freshness.LINEARIZABLE : Freshness.LOCAL;
    }

    /** Whether {@link #snapshot} loads a snapshot for this request alone. */
    static boolean isPast(WebRequest request) {
        return request.query().find("revision").isPresent()
                || request.query().find("at").isPresent()
                || request.query().find("ago").isPresent();
    }

    /** The revision that one of three parameters specifies; empty if none is present. */
    private Optional<CompletionStage<Long>> pastRevision(WebRequest request) {
        if (request.query().find("revision").isPresent()) {
            return Optional.of(
                    CompletableFuture.completedFuture(request.query().number("revision", 0, 1, Long.MAX_VALUE)));
        }
        return request.query()
                .find("at")
                .map(PointInTimeParser::parseTime)
                .or(() -> request.query().find("ago").map(PointInTimeParser::parseAgo))
                .map(millis -> registry.revisionAt(request.caller(), millis));
    }

    /** Resolves a parameter that is a revision, a timestamp or a duration before now. */
    CompletionStage<Long> revision(WebRequest request, String parameter) {
        String text = request.query()
                .find(parameter)
                .orElseThrow(() -> new WebException(
                        400,
                        "missing parameter '" + parameter + "': add a revision, a timestamp such as"
                                + " 2026-01-31T10:32:00Z, or a duration before now such as 10m"));
        if (isRevision(text)) {
            return CompletableFuture.completedFuture(request.query().number(parameter, 0, 1, Long.MAX_VALUE));
        }
        long millis = text.contains("-") ? parseTime(text) : parseAgo(text);
        return registry.revisionAt(request.caller(), millis);
    }

    /**
     * Where a list of past changes starts. {@code isCut} if that is later than was asked for.
     *
     * @param eventRevision from where events can always be read; for a time, that is after the compacted revision, which lacks previous values
     */
    record Start(long revision, boolean isCut, long eventRevision) {
        ObjectNode describe() {
            return isCut ? RegistryJson.object().put("compactedRevision", revision) : RegistryJson.object();
        }
    }

    /** A client that names a revision must not miss changes. A person who names a time wants what is left of them. */
    CompletionStage<Start> keptRevision(WebRequest request, String parameter) {
        return revision(request, parameter).thenCombine(registry.oldestRevision(), (wanted, oldest) -> {
            return isRevision(request.query().find(parameter).orElseThrow())
                    ? new Start(wanted, false, wanted)
                    : new Start(Math.max(wanted, oldest), oldest > wanted, Math.max(wanted, oldest + 1));
        });
    }

    private static boolean isRevision(String pointInTime) {
        return pointInTime.chars().allMatch(Character::isDigit);
    }

    private static long parseTime(String text) {
        try {
            // A plus in a query is read as a blank.
            return OffsetDateTime.parse(text.replace(' ', '+')).toInstant().toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException e) {
            throw new WebException(400, "invalid timestamp '" + text + "': use the format 2026-01-31T10:32:00Z");
        }
    }

    private static long parseAgo(String text) {
        return System.currentTimeMillis() - TimeUnit.MILLISECONDS.convert(parseDuration(text));
    }

    private static Duration parseDuration(String text) {
        return Durations.parseSigned(text)
                .orElseThrow(() -> new WebException(
                        400, "invalid duration '" + text + "': use a value such as 90s, 10m, 2h30m or 1d"));
    }
}
