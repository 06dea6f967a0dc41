package io.fairlead.kv.wal;

/** A CRC32C that continues across the files of etcd's log. The JDK's implementation cannot start from a given value. */
final class RunningChecksum {
    private static final int REVERSED_POLYNOMIAL = 0x82F63B78;
    private static final int[] TABLE = buildTable();

    private int value;

    private static int[] buildTable() {
        int[] table = new int[256];
        for (int i = 0; i < table.length; i++) {
            int crc = i;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc & 1) == 0 ? crc >>> 1 : crc >>> 1 ^ REVERSED_POLYNOMIAL;
            }
            table[i] = crc;
        }
        return table;
    }

    void resumeFrom(int other) {
        value = other;
    }

    void update(byte[] bytes) {
        int crc = ~value;
        for (byte b : bytes) {
            crc = TABLE[(crc ^ b) & 0xFF] ^ crc >>> Byte.SIZE;
        }
        value = ~crc;
    }

    int value() {
        return value;
    }
}
