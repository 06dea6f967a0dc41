package io.fairlead.bench.embedded;

/**
 * The concurrency and size of one measurement.
 *
 * @param inFlight the number of concurrent proposals
 * @param warmUp the number of warm-up proposals
 * @param measured the number of measured proposals
 */
public record LoadLevel(int inFlight, long warmUp, long measured) {
    /**
     * Parses {@code inFlight:warmUp:measured}.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static LoadLevel parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("'" + text + "' is not inFlight:warmUp:measured");
        }
        return new LoadLevel(Integer.parseInt(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }

    @Override
    public String toString() {
        return inFlight + ":" + warmUp + ":" + measured;
    }
}
