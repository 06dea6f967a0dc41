package io.fairlead.kv;

/**
 * Thrown when the log or the store contains data that only a newer release can apply. The member stops before it
 * applies that data, because skipping it would make the member inconsistent with the rest of the cluster.
 */
public final class UnsupportedFeatureException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnsupportedFeatureException(String feature) {
        super(feature + " is not supported by this release, which supports feature level " + FeatureLevel.SUPPORTED
                + "; the data is intact, upgrade this member and start it again");
    }
}
