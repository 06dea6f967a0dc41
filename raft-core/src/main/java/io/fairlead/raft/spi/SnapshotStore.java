package io.fairlead.raft.spi;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.message.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores the snapshots that this member takes or fetches from a peer in chunks. {@link #latest} returns a snapshot only
 * after its content and its file name are durable.
 *
 * <p><b>Threads:</b> must be thread-safe. Each snapshot has one writer.
 */
public interface SnapshotStore extends AutoCloseable {
    /** {@return the newest complete snapshot, or empty if there is none} */
    Optional<SnapshotMeta> latest();

    /**
     * Starts writing a snapshot that this member takes. The size and the checksum are filled in when it is published.
     *
     * @param draft the metadata of the snapshot, without size and checksum
     * @return the snapshot to write to, which the caller must close
     * @throws IOException if an I/O error occurs
     */
    Draft create(SnapshotMeta draft) throws IOException;

    /**
     * Starts or resumes receiving a snapshot from a peer. {@link Incoming#receivedBytes()} returns how much an earlier
     * attempt stored, even before a restart. Partial data of any other snapshot is deleted.
     *
     * @param meta the metadata that the sender provided
     * @return the snapshot to write to, which the caller must close
     * @throws IOException if an I/O error occurs
     */
    Incoming receive(SnapshotMeta meta) throws IOException;

    /**
     * {@return a stream of the whole snapshot, which verifies the checksum as it is read}
     *
     * @param meta the metadata of a stored snapshot
     * @throws IOException if the snapshot no longer exists, or if an I/O error occurs; reading the stream fails if the
     *     checksum does not match
     */
    InputStream open(SnapshotMeta meta) throws IOException;

    /**
     * Reads a chunk of a snapshot into {@code target}.
     *
     * @param snapshotId the {@link SnapshotMeta#id()} of the snapshot
     * @param offset the offset in the snapshot, in bytes
     * @param target the buffer, which is filled until it is full or the snapshot ends
     * @return false if the snapshot no longer exists
     * @throws IOException if an I/O error occurs
     */
    boolean read(long snapshotId, long offset, ByteBuffer target) throws IOException;

    /**
     * Deletes the complete snapshots other than {@code keep}, or the partially fetched ones if {@code keep} is null.
     *
     * @param keep the snapshot to keep; null deletes only partially fetched snapshots
     * @throws IOException if an I/O error occurs; the next call deletes the remaining files
     */
    void deleteObsolete(@Nullable SnapshotMeta keep) throws IOException;

    /**
     * Frees the space of a snapshot whose commands the state machine has made durable. The metadata must remain, and
     * {@link #latest} must still return it, also after a restart. By default, the contents are kept. Override this method
     * together with {@link #hasContents}.
     *
     * @param meta the metadata of a stored snapshot, whose contents may already be partly or completely deleted
     * @throws IOException if an I/O error occurs
     */
    default void deleteContents(SnapshotMeta meta) throws IOException {}

    /**
     * {@return false if the contents of a snapshot were {@linkplain #deleteContents deleted}}
     *
     * @param meta the metadata of a stored snapshot
     * @throws IOException if an I/O error occurs
     */
    default boolean hasContents(SnapshotMeta meta) throws IOException {
        return true;
    }

    /**
     * Checks a snapshot before it is restored at startup. If it is unusable, {@link #latest} should return the next
     * older one from now on. The default checks only {@link #hasContents}.
     *
     * @param meta the metadata of a stored snapshot
     * @return whether the contents are present and intact
     * @throws IOException if an I/O error occurs
     */
    default boolean verify(SnapshotMeta meta) throws IOException {
        return hasContents(meta);
    }

    @Override
    void close() throws IOException;

    /** A snapshot that is being written. Closing it without {@link #publish} discards it. */
    interface Draft extends AutoCloseable {
        /** {@return the stream that the state machine writes to} */
        OutputStream stream();

        /**
         * Makes a checkpoint the whole contents of the snapshot. The default copies it to {@link #stream}. A store may move
         * the files instead, if reading the snapshot returns the same bytes.
         *
         * @param files the checkpoint, which is not synced; the caller deletes whatever remains of it
         * @throws IOException if an I/O error occurs
         */
        default void addFiles(SnapshotFiles files) throws IOException {
            files.writeTo(stream());
        }

        /**
         * Makes the snapshot durable and visible.
         *
         * @return the metadata with size and checksum, which {@link #latest} returns from now on
         * @throws IOException if an I/O error occurs; the snapshot is then not visible
         */
        SnapshotMeta publish() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** A snapshot that is being received. Closing it keeps the received data. */
    interface Incoming extends AutoCloseable {
        /** {@return the number of bytes received so far} */
        long receivedBytes();

        /**
         * Appends the next chunk.
         *
         * @param data the buffer, which is consumed from its position to its limit
         * @throws IOException if an I/O error occurs
         */
        void write(ByteBuffer data) throws IOException;

        /**
         * Verifies the complete snapshot and makes it durable and visible.
         *
         * @throws IOException if the checksum does not match; the received data is then discarded
         */
        void publish() throws IOException;

        @Override
        void close() throws IOException;
    }
}
