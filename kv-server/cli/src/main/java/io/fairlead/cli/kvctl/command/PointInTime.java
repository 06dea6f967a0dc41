package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Durations;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A point in a cluster's history, given as a revision, a time, or a duration before now.
 *
 * @param text the value as the user wrote it
 */
record PointInTime(String text) {
    /** The help text for options that accept a point in time. */
    static final String KINDS = "a revision, a time such as 14:30, or a relative time such as '10 minutes ago'";

    /** Examples of the accepted formats, for help and error messages. */
    static final String FORMS = "a revision, '10 minutes ago', '14:30', '2026-01-31 14:30' or 2026-01-31T14:30:00Z";

    private static final Pattern REVISION = Pattern.compile("\\d{1,18}");

    /**
     * Matches numbers of ten or more digits. With fewer, even a number of days stays within the range of
     * {@link Instant}.
     */
    private static final Pattern TOO_LARGE = Pattern.compile("(?<![\\d.,])\\d{10}");

    /** Returns the store's revision at this point in time, or 0 for the latest revision. */
    long resolveRevision(CommandContext session) {
        if (isNow()) {
            return 0;
        }
        if (REVISION.matcher(text).matches()) {
            return Long.parseLong(text);
        }
        Instant time = toInstant(Clock.system(ZoneId.systemDefault()));
        long revision = new HttpApiClient(session.options().clientConfig(session.terminal()))
                .getJsonIfSupported("/cluster/v1/times?at=" + time.toEpochMilli())
                .orElseThrow(() -> new CommandException(
                        CommandException.FAILED,
                        "cannot look up the revision for a time in this cluster: specify a revision instead"))
                .path("revision")
                .asLong();
        if (revision == 0) {
            throw new CommandException(
                    CommandException.FAILED,
                    "no revision is known for '" + text + "': the retained history starts later");
        }
        return revision;
    }

    /** Returns whether the value is the keyword {@code now}. */
    boolean isNow() {
        return text.strip().equalsIgnoreCase("now");
    }

    /** Parses the value as an absolute or relative time. */
    Instant toInstant(Clock clock) {
        String words = text.strip().toLowerCase(Locale.ROOT);
        Optional<Duration> ago = Durations.parseUnsigned(words.replaceFirst("ago$", ""));
        if (ago.isPresent() && !TOO_LARGE.matcher(words).find()) {
            return clock.instant().minus(ago.get());
        }
        ZoneId zone = clock.getZone();
        List<Function<String, Instant>> forms = List.of(
                time -> OffsetDateTime.parse(time).toInstant(),
                time -> LocalDateTime.parse(time.replace(' ', 'T')).atZone(zone).toInstant(),
                time -> LocalDate.parse(time).atStartOfDay(zone).toInstant(),
                time -> mostRecentTimeOfDay(LocalTime.parse(time), clock));
        for (Function<String, Instant> form : forms) {
            try {
                return form.apply(text.strip());
            } catch (DateTimeException e) {
                // Try the next format.
            }
        }
        throw invalidPointInTimeException();
    }

    /** Returns the most recent occurrence of a time of day, which is today or yesterday. */
    private static Instant mostRecentTimeOfDay(LocalTime time, Clock clock) {
        LocalDateTime today = LocalDate.now(clock).atTime(time);
        boolean isInFuture = today.atZone(clock.getZone()).toInstant().isAfter(clock.instant());
        return today.minusDays(isInFuture ? 1 : 0).atZone(clock.getZone()).toInstant();
    }

    private CommandException invalidPointInTimeException() {
        return CommandException.badArguments("invalid point in time '" + text + "': use " + FORMS);
    }
}
