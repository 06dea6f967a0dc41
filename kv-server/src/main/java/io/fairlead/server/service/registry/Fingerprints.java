package io.fairlead.server.service.registry;

/** Stands in for names in maps that would otherwise grow with the length of the names. */
final class Fingerprints {
    private Fingerprints() {}

    /** The 64-bit FNV-1a hash of a text. */
    static long of(String text) {
        long hash = 0xCBF2_9CE4_8422_2325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100_0000_01B3L;
        }
        return hash;
    }
}
