package io.fairlead.kv.mvcc;

/** Exposes the store's decoder of key versions to the fuzz tests. */
public final class VersionInput {
    private VersionInput() {}

    /** Decodes and re-encodes a key version, and checks that the decoded parts are not larger than the input. */
    public static byte[] roundTripKeyVersion(byte[] input) {
        StoredVersion version = new StoredVersion();
        version.parseFrom(input, 0, input.length, 0, false);
        if (version.key().length + version.value().length > input.length
                || version.serializedSize(false) > input.length) {
            throw new IllegalStateException("the decoded version is larger than its input");
        }
        return version.toBytes();
    }
}
