package io.fairlead.server.service.registry;

/** Stands in for names in maps that would otherwise grow with the length of the names. */
final class Fingerprints {
    private Fingerprints() {}

    /** The 64-bit FNV-1a hash of some lines of text. */
    static long of(String... lines) {
        long hash = 0xCBF2_9CE4_8422_2325L;
        for (int line = 0; line < lines.length; line++) {
            hash = line == 0 ? hash : add(hash, '\n');
            for (char character : lines[line].toCharArray()) {
                hash = add(hash, character);
            }
        }
        return hash;
    }

    private static long add(long hash, char character) {
        return (hash ^ character) * 0x100_0000_01B3L;
    }
}
