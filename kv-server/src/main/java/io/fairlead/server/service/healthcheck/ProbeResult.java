package io.fairlead.server.service.healthcheck;

import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.Reachability;

/**
 * The result of one probe.
 *
 * @param status what the result means, before thresholds are applied
 * @param summary what was probed and how it responded; the same for the same outcome
 * @param detail the beginning of the response, which may differ each time; may be empty
 * @param reachability whether a connection was made
 */
public record ProbeResult(CheckStatus status, String summary, String detail, Reachability reachability) {
    /** The result of a probe that has connected. */
    public ProbeResult(CheckStatus status, String summary, String detail) {
        this(status, summary, detail, Reachability.CONNECTED);
    }

    /** The failure of a probe that could not connect. */
    public static ProbeResult notConnected(String summary, Reachability reachability) {
        return new ProbeResult(CheckStatus.CRITICAL, summary, "", reachability);
    }

    /** A success. */
    public static ProbeResult passing(String summary) {
        return new ProbeResult(CheckStatus.PASSING, summary, "");
    }

    /** A failure after the probe has connected. */
    public static ProbeResult critical(String summary) {
        return new ProbeResult(CheckStatus.CRITICAL, summary, "");
    }
}
