package io.fairlead.bench.http2;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** Compacts a cluster's key history through the etcd API. */
public final class Compaction {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int HEADER = 1;
    private static final int HEADER_REVISION = 3;

    private Compaction() {}

    /** Compacts up to the latest revision, and waits until the old versions are physically deleted. */
    public static void compactHistory(InetSocketAddress member) throws IOException {
        compactHistory(member, fetchLatestRevision(member));
    }

    /** Compacts up to the given revision, and waits until the old versions are physically deleted. */
    public static void compactHistory(InetSocketAddress member, long revision) throws IOException {
        byte[] request =
                new ProtoWriter().writeNumber(1, revision).writeNumber(2, 1).toByteArray();
        UnaryCall.call(member, "/etcdserverpb.KV/Compact", request, TIMEOUT);
    }

    private static long fetchLatestRevision(InetSocketAddress member) throws IOException {
        var status = UnaryCall.call(member, LeaderProbe.STATUS, new byte[0], LeaderProbe.TIMEOUT);
        ProtoReader response = new ProtoReader().wrap(status, status.readerIndex(), status.writerIndex());
        while (response.nextField()) {
            if (response.fieldNumber() == HEADER) {
                ProtoReader header = new ProtoReader().wrapNestedMessage(response);
                while (header.nextField()) {
                    if (header.fieldNumber() == HEADER_REVISION) {
                        return header.value();
                    }
                }
            }
        }
        throw new IOException("the status response has no revision");
    }
}
