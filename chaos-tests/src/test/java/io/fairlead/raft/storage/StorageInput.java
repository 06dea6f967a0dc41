package io.fairlead.raft.storage;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Fuzz targets for the log and snapshot file formats. Checksums are recomputed after mutation, because decoders must
 * not rely on them alone. {@code LogCorruptionTest} covers flipped bits in logs.
 */
public final class StorageInput {
    private static final int SALT = 7;

    private StorageInput() {}

    /** Returns a fuzz target for each storage format. */
    public static List<Decoder> decoders() throws IOException {
        return List.of(
                new Decoder(
                        "log: a batch",
                        List.of(sampleBatch()),
                        IllegalArgumentException.class,
                        StorageInput::roundTripBatch),
                new Decoder(
                        "log: a segment's header",
                        List.of(toByteArray(sampleHeader().encode())),
                        IOException.class,
                        input -> {
                            SegmentHeader header = SegmentHeader.decode(ByteBuffer.wrap(input));
                            return header == null ? null : toByteArray(header.encode());
                        }),
                new Decoder("log: corruption marker", List.of(sampleCorruptionMarker()), IOException.class, input -> {
                    Disk disk = diskWithFile("log/damage", input);
                    CorruptionMarker marker = CorruptionMarker.read(disk, "log");
                    return marker == null ? null : serializeCorruptionMarker(disk, marker);
                }),
                new Decoder(
                        "snapshot: meta file", List.of(sampleSnapshotMeta()), IllegalArgumentException.class, input -> {
                            ByteBuffer bytes = ByteBuffer.allocate(input.length + Integer.BYTES)
                                    .put(input);
                            SnapshotMeta meta = SnapshotMetaFormat.decode(
                                    bytes.putInt(crc(input)).flip());
                            return withoutCrc(SnapshotMetaFormat.encode(meta));
                        }));
    }

    private static byte[] toByteArray(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** Returns a sample log batch, as its flags byte followed by its body. */
    private static byte[] sampleBatch() {
        Entry entry = Entry.proposal(EntryKind.COMMAND, 3, 4, ByteBuffer.wrap(new byte[100]));
        Write write = new Write(new EntryId(2, 3), 4, List.of(entry.stamp(2, 4)), new HardState(2, 1, 3));
        return encodeBatch(write);
    }

    private static byte[] encodeBatch(Write write) {
        ByteBuffer target = ByteBuffer.allocate(Batch.encodedLength(write));
        Batch.Header header = Batch.encode(write, false, 1, 0, SALT, 0, target);
        byte[] body = Arrays.copyOfRange(target.array(), Batch.HEADER_BYTES - 1, target.limit());
        body[0] = (byte) header.flags();
        return body;
    }

    private static byte[] roundTripBatch(byte[] input) {
        byte flags = input.length == 0 ? 0 : input[0];
        byte[] body = Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
        ByteBuffer bytes = ByteBuffer.allocate(Batch.HEADER_BYTES + body.length)
                .position(Batch.HEADER_BYTES)
                .put(body)
                .flip();
        Batch batch = Batch.decode(new Batch.Header(1, 0, flags, body.length, crc(body)), bytes, 0);
        return encodeBatch(java.util.Objects.requireNonNull(batch).write());
    }

    private static SegmentHeader sampleHeader() {
        SegmentHeader.Owner owner = new SegmentHeader.Owner(1, 2, 3, 4);
        return new SegmentHeader(5, owner, 6, new EntryId(7, 8), new HardState(9, 3, 8), 1 << 20);
    }

    private static byte[] sampleSnapshotMeta() {
        Configuration configuration = Configuration.ofVoters(List.of(Member.of(1, "a:1"), Member.of(2, "b:2")));
        return withoutCrc(SnapshotMetaFormat.encode(
                new SnapshotMeta(0xFEED, new EntryId(7, 1234), configuration, 3, 1 << 20, 7)));
    }

    private static byte[] withoutCrc(ByteBuffer encoded) {
        return toByteArray(encoded.limit(encoded.limit() - Integer.BYTES));
    }

    private static byte[] sampleCorruptionMarker() throws IOException {
        Damage corruption = new Damage("log/1.log", 300, 7, 9, true, false, "a batch cannot be read");
        return serializeCorruptionMarker(
                diskWithFile("log/other", new byte[0]), new CorruptionMarker(corruption, new HardState(2, 1, 3)));
    }

    private static byte[] serializeCorruptionMarker(Disk disk, CorruptionMarker marker) throws IOException {
        marker.write(disk, "log");
        try (DiskFile file = disk.open("log/damage", false)) {
            return toByteArray(DiskFiles.readFully(file, ByteBuffer.allocate((int) file.size()), 0));
        }
    }

    private static Disk diskWithFile(String path, byte[] content) throws IOException {
        Disk disk = new SimDisk(Randomness.of(1, "disk")).mount((operation, file, bytes) -> {});
        disk.createDirectories("log");
        try (DiskFile file = disk.open(path, true)) {
            file.write(ByteBuffer.wrap(content), 0);
        }
        return disk;
    }
}
