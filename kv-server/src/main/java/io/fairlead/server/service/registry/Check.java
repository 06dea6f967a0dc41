package io.fairlead.server.service.registry;

import static java.util.Objects.requireNonNullElse;

/**
 * One health check of an instance, with its latest result.
 *
 * @param id unique within the instance
 * @param name a display name
 * @param notes free-form notes
 * @param definition where the status comes from
 * @param status the present status
 * @param output what the last result said; empty for a probed check that has no result yet
 * @param expired whether the check is critical without a response from the instance: the time of a TTL check has passed,
 *     or a probe got no response to its connection attempt
 * @param timer which lease measures the time since the last report of a TTL check, see {@link CheckLeases}
 */
public record Check(
        String id,
        String name,
        String notes,
        CheckSpec definition,
        CheckStatus status,
        String output,
        boolean expired,
        long timer) {
    /** The {@link #timer} of a TTL check that uses the lease of its instance. */
    static final long INSTANCE_TIMER = -1;

    /** The beginning of the output if the member did not send the probe. The reason follows. */
    public static final String NOT_PROBED = "not probed: ";

    private static final String EXPIRED = "TTL expired";
    private static final String EXPIRED_AFTER = EXPIRED + " (last output before timeout follows): ";

    /** Applies the defaults, and cuts off a long output. */
    public Check {
        if (id == null || id.isEmpty()) {
            throw new IllegalArgumentException("a check needs an 'id'");
        }
        name = requireNonNullElse(name, "");
        notes = requireNonNullElse(notes, "");
        definition = requireNonNullElse(definition, CheckSpec.NONE);
        expired &= definition.kind() == CheckKind.TTL || definition.kind().isProbed();
        timer = definition.kind() == CheckKind.TTL ? timer : 0;
        status = expired ? CheckStatus.CRITICAL : requireNonNullElse(status, CheckStatus.CRITICAL);
        output = shortened(requireNonNullElse(output, ""));
    }

    /** A new check. The first probe replaces its status at once, whatever the thresholds. */
    public static Check of(String id, String name, String notes, CheckSpec definition, CheckStatus status) {
        return new Check(id, name, notes, definition, status, "", false, 0);
    }

    private static String shortened(String output) {
        if (!RegistryLimits.CHECK_OUTPUT.isExceededBy(output.length())) {
            return output;
        }
        int end = RegistryLimits.CHECK_OUTPUT.maxInt();
        return output.substring(0, Character.isHighSurrogate(output.charAt(end - 1)) ? end - 1 : end);
    }

    /** Where the status comes from. */
    public CheckKind kind() {
        return definition.kind();
    }

    /** Whether the member did not send the last probe. */
    public boolean wasNotProbed() {
        return kind().isProbed() && output.startsWith(NOT_PROBED);
    }

    /** The check with a new result. */
    public Check withResult(CheckStatus newStatus, String newOutput) {
        return new Check(id, name, notes, definition, newStatus, newOutput, false, timer);
    }

    /** The probed check after an attempt to connect has got no response. */
    public Check asUnreachable(String newOutput) {
        return new Check(id, name, notes, definition, CheckStatus.CRITICAL, newOutput, true, timer);
    }

    /** The TTL check after its time has passed. */
    public Check asExpired() {
        String why = output.isEmpty() ? EXPIRED : EXPIRED_AFTER + output;
        return expired ? this : new Check(id, name, notes, definition, CheckStatus.CRITICAL, why, true, timer);
    }

    /** Whether this is the TTL check that the instance's own heartbeats, lease and {@code silence} stand for. */
    public boolean usesInstanceLease() {
        return timer == INSTANCE_TIMER;
    }

    /** The output without the note that the TTL has expired. */
    String reportedOutput() {
        return !expired ? output : output.startsWith(EXPIRED_AFTER) ? output.substring(EXPIRED_AFTER.length()) : "";
    }

    /** The check with an output that takes at most so many bytes in JSON. */
    Check withOutputWithin(int maxBytes) {
        int end = 0;
        for (int bytes = 0; end < output.length(); end += Character.charCount(output.codePointAt(end))) {
            int c = output.codePointAt(end);
            bytes += c > 0xFFFF ? 12 : c < ' ' ? 6 : c == '"' || c == '\\' ? 2 : c < 0x80 ? 1 : 3;
            if (bytes > maxBytes) {
                RegistryLimits.CHECK_OUTPUTS.count();
                return new Check(id, name, notes, definition, status, output.substring(0, end), expired, timer);
            }
        }
        return this;
    }

    Check withTimer(long newTimer) {
        return new Check(id, name, notes, definition, status, output, expired, newTimer);
    }

    Check withDefinition(CheckSpec newDefinition) {
        return new Check(id, name, notes, newDefinition, status, output, expired, timer);
    }

    /**
     * This check after it has replaced {@code old}. Registering again does not change a status that probes or
     * heartbeats have established. A new target is probed as if for the first time.
     */
    public Check replacing(Check old) {
        if (kind() != old.kind() || kind() == CheckKind.NONE) {
            return this;
        }
        boolean keepsOutput = !kind().isProbed() || definition.target().equals(old.definition.target());
        return new Check(
                id,
                name,
                notes,
                definition,
                old.status,
                keepsOutput ? old.output : "",
                old.expired,
                usesInstanceLease() || old.usesInstanceLease() ? timer : old.timer);
    }
}
