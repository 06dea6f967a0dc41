package io.fairlead.cli.kvctl.zookeeper;

import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.Acls;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;

/** Reads one snapshot, which may be compressed with gzip or Snappy, and verifies its checksums. */
final class SnapshotReader {
    private static final int MAGIC = 0x5A4B534E; // "ZKSN" in ASCII
    private static final int GZIP_MAGIC = 0x1F8B;
    private static final long OPEN_ACL_ID = -1;

    /** The size of the checksum and the "/" that end each section of a snapshot. */
    private static final int SEAL_BYTES = 13;

    private static final int DIGEST_BYTES = 20;

    private final Adler32 checksum = new Adler32();
    private final PushbackInputStream plain;
    private final JuteInput in;
    private final SourceTree tree = new SourceTree();

    private SnapshotReader(InputStream decompressed) {
        plain = new PushbackInputStream(decompressed, DIGEST_BYTES + SEAL_BYTES);
        in = new JuteInput(new CheckedInputStream(plain, checksum));
    }

    /** Reads a snapshot. {@code zxid} is the zxid in the file's name, or -1 if the name has none. */
    static SourceTree read(InputStream file, long zxid) throws IOException {
        InputStream bytes = new BufferedInputStream(file, 64 << 10);
        bytes.mark(2);
        int magic = bytes.read() << 8 | bytes.read();
        bytes.reset();
        try (InputStream decompressed = switch (magic) {
            case GZIP_MAGIC -> new BufferedInputStream(new GZIPInputStream(bytes));
            case SnappyBlocks.MAGIC -> new SnappyBlocks(bytes);
            default -> bytes;
        }) {
            return new SnapshotReader(decompressed).read(zxid);
        } catch (EOFException e) {
            throw new IOException("the file is incomplete", e);
        }
    }

    private SourceTree read(long zxid) throws IOException {
        if (in.readInt() != MAGIC) {
            throw new IOException("the file is not a ZooKeeper snapshot");
        }
        in.skipNBytes(Integer.BYTES + Long.BYTES); // Skip the version and database ID.
        in.skipNBytes(in.readInt() * (long) (Long.BYTES + Integer.BYTES)); // Skip the sessions.
        Map<Long, List<ZnodeAcl>> acls = new HashMap<>(Map.of(OPEN_ACL_ID, Acls.OPEN));
        for (int left = in.readInt(); left > 0; left--) {
            acls.put(in.readLong(), in.readAcl());
        }
        for (String path = in.readString(); !path.equals("/"); path = in.readString()) {
            tree.put(path.isEmpty() ? "/" : path, readNode(acls));
        }
        verifySectionChecksum();
        // Two optional sections follow: the digest since release 3.6, and the last zxid since 3.9.
        if (hasBytes(DIGEST_BYTES + SEAL_BYTES)) {
            long digestZxid = in.readLong();
            int version = in.readInt();
            long digest = in.readLong();
            verifySectionChecksum();
            advanceEndZxid(digestZxid);
            if (digestZxid == zxid && zxid > 0 && version == SourceTree.DIGEST_VERSION) {
                tree.recordedDigest = OptionalLong.of(digest);
            }
        }
        if (hasBytes(Long.BYTES + SEAL_BYTES)) {
            advanceEndZxid(in.readLong());
            verifySectionChecksum();
        }
        tree.zxid = zxid < 0 ? tree.snapshotEndZxid : zxid;
        return tree;
    }

    private SourceNode readNode(Map<Long, List<ZnodeAcl>> acls) throws IOException {
        SourceNode node = new SourceNode();
        node.data = in.readBuffer();
        node.acl = acls.get(in.readLong());
        node.czxid = in.readLong();
        node.mzxid = in.readLong();
        node.ctime = in.readLong();
        node.mtime = in.readLong();
        node.version = in.readInt();
        node.created = in.readInt();
        node.aversion = in.readInt();
        node.owner = in.readLong();
        node.pzxid = in.readLong();
        advanceEndZxid(Math.max(node.mzxid, node.pzxid));
        return node;
    }

    private void advanceEndZxid(long zxid) {
        tree.snapshotEndZxid = Math.max(tree.snapshotEndZxid, zxid);
    }

    private boolean hasBytes(int count) throws IOException {
        byte[] next = plain.readNBytes(count);
        plain.unread(next);
        return next.length == count;
    }

    private void verifySectionChecksum() throws IOException {
        long computed = checksum.getValue();
        if (in.readLong() != computed || !in.readString().equals("/")) {
            throw new IOException("the checksum does not match");
        }
    }
}
