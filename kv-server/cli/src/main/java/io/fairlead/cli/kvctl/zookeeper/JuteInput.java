package io.fairlead.cli.kvctl.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.kv.proto.ZnodeAcl;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the values of Jute, ZooKeeper's serialization format. */
final class JuteInput extends DataInputStream {
    /**
     * The maximum buffer length, so that a corrupt length cannot exhaust the heap. It is far above any practical
     * {@code jute.maxbuffer}.
     */
    static final int MAX_LENGTH = (int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 8);

    JuteInput(InputStream in) {
        super(in);
    }

    byte @Nullable [] readBuffer() throws IOException {
        int length = readInt();
        if (length == -1) {
            return null;
        }
        if (length < 0 || length > MAX_LENGTH) {
            throw new IOException("invalid length " + length);
        }
        byte[] bytes = readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    String readString() throws IOException {
        byte[] bytes = readBuffer();
        return bytes == null ? "" : new String(bytes, UTF_8);
    }

    List<ZnodeAcl> readAcl() throws IOException {
        List<ZnodeAcl> acl = new ArrayList<>();
        for (int left = readInt(); left > 0; left--) {
            acl.add(ZnodeAcl.newBuilder()
                    .setPermissions(readInt())
                    .setScheme(readString())
                    .setId(readString())
                    .build());
        }
        return acl;
    }
}
