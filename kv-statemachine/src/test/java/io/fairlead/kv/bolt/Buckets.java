package io.fairlead.kv.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** In-memory bbolt buckets that tests can fill with random records, write to a file and read back. */
final class Buckets {
    private final Map<String, Map<byte[], byte[]>> buckets = new TreeMap<>();

    /** Creates random buckets. Most keys and values are short, but some records span several pages. */
    static Buckets random(Random random, int maxRecords) {
        Buckets result = new Buckets();
        for (int i = random.nextInt(5); i >= 0; i--) {
            Map<byte[], byte[]> records = result.getOrCreateBucket("bucket" + i);
            int maxKeyBytes = random.nextInt(4) == 0 ? 3_000 : 20;
            int maxValueBytes = random.nextInt(4) == 0 ? 20_000 : 200;
            for (int j = random.nextInt(maxRecords); j > 0; j--) {
                records.put(
                        randomBytes(random, 1 + random.nextInt(maxKeyBytes)),
                        randomBytes(random, random.nextInt(maxValueBytes)));
            }
        }
        return result;
    }

    static byte[] randomBytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    Map<byte[], byte[]> getOrCreateBucket(String name) {
        return buckets.computeIfAbsent(name, any -> new TreeMap<>(Arrays::compareUnsigned));
    }

    Layout writeTo(Path file) throws IOException {
        BoltWriter measuring = BoltWriter.forMeasuring();
        writeTo(measuring);
        Layout layout = measuring.finish();
        try (OutputStream out = Files.newOutputStream(file)) {
            BoltWriter writer = new BoltWriter(out, layout);
            writeTo(writer);
            writer.finish();
        }
        return layout;
    }

    private void writeTo(BoltWriter writer) throws IOException {
        for (Map.Entry<String, Map<byte[], byte[]>> bucket : buckets.entrySet()) {
            writer.beginBucket(bucket.getKey());
            for (Map.Entry<byte[], byte[]> record : bucket.getValue().entrySet()) {
                writer.put(record.getKey(), record.getValue(), record.getValue().length);
            }
            writer.endBucket();
        }
    }

    static Buckets read(Path file) throws IOException {
        Buckets read = new Buckets();
        try (BoltFile bolt = BoltFile.open(file)) {
            for (String name : bolt.readBucketNames()) {
                Map<byte[], byte[]> records = read.getOrCreateBucket(name);
                bolt.visitBucket(name, (key, value) -> {
                    records.put(key, value);
                    return true;
                });
            }
        }
        return read;
    }

    void assertEqualTo(Buckets other) {
        assertThat(buckets.keySet()).isEqualTo(other.buckets.keySet());
        buckets.forEach((name, records) -> {
            Map<byte[], byte[]> others = other.getOrCreateBucket(name);
            assertThat(records.size()).as(name).isEqualTo(others.size());
            records.forEach((key, value) -> assertThat(others.get(key)).isEqualTo(value));
        });
    }
}
