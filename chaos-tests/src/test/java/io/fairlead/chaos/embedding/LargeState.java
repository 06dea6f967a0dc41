package io.fairlead.chaos.embedding;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A state machine whose state is far larger than the heap. Each command appends the number of blocks given in its first
 * long. Every block has distinct content, so corruption can be detected.
 */
abstract sealed class LargeState implements StateMachine<Long> {
    static final int BLOCK_BYTES = 64 << 10;

    volatile long blocks;

    /** Fills a buffer with the expected content of the block with the given number. */
    static void fillBlock(ByteBuffer block, long number) {
        block.clear();
        for (long i = 0; block.hasRemaining(); i++) {
            block.putLong(number * 0x9E3779B97F4A7C15L + i);
        }
        block.flip();
    }

    /** Verifies all blocks in a stream, and returns their number. */
    static long verifyBlocks(InputStream in) throws IOException {
        ByteBuffer expected = ByteBuffer.allocate(BLOCK_BYTES);
        byte[] found = new byte[BLOCK_BYTES];
        long number = 0;
        for (int length; (length = in.readNBytes(found, 0, BLOCK_BYTES)) > 0; number++) {
            fillBlock(expected, number);
            if (length < BLOCK_BYTES || !expected.equals(ByteBuffer.wrap(found))) {
                throw new IOException("block " + number + " is corrupt");
            }
        }
        return number;
    }

    /** Keeps only the block count in memory, and generates the blocks while it writes a snapshot. */
    static final class Streaming extends LargeState {
        @Override
        public Long apply(Command command) {
            long grown = blocks + command.payload().getLong();
            blocks = grown; // Only the applier thread writes this field.
            return grown;
        }

        @Override
        public Snapshot snapshot() {
            long frozen = blocks;
            return out -> {
                ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
                for (long number = 0; number < frozen; number++) {
                    fillBlock(block, number);
                    out.write(block.array());
                }
            };
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            blocks = verifyBlocks(snapshot);
        }
    }

    /**
     * Stores the blocks in an append-only file. A metadata file holds the number of valid blocks and the applied index.
     */
    static final class OnDisk extends LargeState {
        private final Path data;
        private final Path metadata;
        private long durableIndex;

        OnDisk(Path directory) throws IOException {
            Files.createDirectories(directory);
            data = directory.resolve("data");
            metadata = directory.resolve("note");
            if (Files.exists(metadata)) {
                try (DataInputStream in = new DataInputStream(Files.newInputStream(metadata))) {
                    blocks = in.readLong();
                    durableIndex = in.readLong();
                }
            }
        }

        @Override
        public Long apply(Command command) {
            long from = blocks;
            long to = from + command.payload().getLong();
            try (FileChannel file = FileChannel.open(data, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
                for (long number = from; number < to; number++) {
                    fillBlock(block, number);
                    while (block.hasRemaining()) {
                        file.write(block, number * BLOCK_BYTES + block.position());
                    }
                }
                if (to > from) {
                    file.force(false);
                }
                writeMetadata(to, command.index());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return to;
        }

        private void writeMetadata(long newBlocks, long index) throws IOException {
            Path draft = metadata.resolveSibling("note.new");
            try (OutputStream out = Files.newOutputStream(draft)) {
                DataOutputStream fields = new DataOutputStream(out);
                fields.writeLong(newBlocks);
                fields.writeLong(index);
                fields.flush();
            }
            Files.move(draft, metadata, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            blocks = newBlocks;
            durableIndex = index;
        }

        @Override
        public long durableIndex() {
            return durableIndex;
        }

        /** Captures only the block count, because written blocks never change. */
        @Override
        public Snapshot snapshot() {
            long frozen = blocks;
            return out -> {
                byte[] block = new byte[BLOCK_BYTES];
                try (InputStream in = Files.newInputStream(data)) {
                    for (long number = 0; number < frozen; number++) {
                        if (in.readNBytes(block, 0, BLOCK_BYTES) < BLOCK_BYTES) {
                            throw new EOFException("the state ends at block " + number + " of " + frozen);
                        }
                        out.write(block);
                    }
                }
            };
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            Path draft = data.resolveSibling("data.new");
            Files.copy(snapshot, draft, StandardCopyOption.REPLACE_EXISTING);
            Files.move(draft, data, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            try (InputStream in = Files.newInputStream(data)) {
                writeMetadata(verifyBlocks(in), lastIncludedIndex);
            }
        }
    }
}
