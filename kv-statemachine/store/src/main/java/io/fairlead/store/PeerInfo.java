package io.fairlead.store;

import io.fairlead.raft.message.Configuration;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * What a process tells any peer that asks. Later releases may append fields.
 *
 * @param leader 0 if none is known
 * @param isOriginal whether the store still has the members that created it
 * @param members the addresses of the members by ID, as a configuration; empty if unknown
 * @param plan the store that a process without data is prepared to create; empty for any other process
 */
record PeerInfo(long id, String address, long leader, boolean isOriginal, Configuration members, String plan) {
    static PeerInfo withoutData(long id, String address, String plan) {
        return new PeerInfo(id, address, 0, false, Configuration.empty(), plan);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(id);
            out.writeUTF(address);
            out.writeLong(leader);
            out.writeBoolean(isOriginal);
            byte[] configuration = members.encode();
            out.writeShort(configuration.length);
            out.write(configuration);
            out.writeUTF(plan);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static PeerInfo decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return new PeerInfo(
                    in.readLong(),
                    in.readUTF(),
                    in.readLong(),
                    in.readBoolean(),
                    Configuration.decode(ByteBuffer.wrap(in.readNBytes(in.readUnsignedShort()))),
                    in.readUTF());
        } catch (IOException e) {
            throw new UncheckedIOException("the process is not a member of a Fairlead store", e);
        }
    }
}
