package io.fairlead.server.api.http;

import io.fairlead.server.common.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** The query parameter with which a client accepts stale data, and the header that marks such data. */
public final class StaleParameter {
    /** The age of a stale response in seconds. A consistent response does not have this header. */
    public static final String HEADER = "fairlead-stale-seconds";

    private StaleParameter() {}

    /**
     * Returns the age that a request accepts; zero if it must be consistent.
     *
     * @param otherwise the result if the request has no such parameter
     */
    public static Duration maxAge(RequestFields query, Duration otherwise) {
        String value = query.get("stale");
        if (value == null) {
            return otherwise;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "", "true" -> ChronoUnit.FOREVER.getDuration();
            case "false" -> Duration.ZERO;
            default ->
                Durations.parse(value)
                        .filter(age -> !age.isNegative())
                        .orElseThrow(() ->
                                new WebException(400, "stale must be true, false or a maximum age such as 30s or 2h"));
        };
    }
}
