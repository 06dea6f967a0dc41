package io.fairlead.server.service.healthcheck;

import io.fairlead.server.service.registry.CheckStatus;

/**
 * The result of one probe.
 *
 * @param status what the result means, before thresholds are applied
 * @param summary what was probed and how it responded; the same for the same outcome
 * @param detail the beginning of the response, which may differ each time; may be empty
 */
public record ProbeResult(CheckStatus status, String summary, String detail) {
    /** A success. */
    public static ProbeResult passing(String summary) {
        return new ProbeResult(CheckStatus.PASSING, summary, "");
    }

    /** A failure. */
    public static ProbeResult critical(String summary) {
        return new ProbeResult(CheckStatus.CRITICAL, summary, "");
    }
}
