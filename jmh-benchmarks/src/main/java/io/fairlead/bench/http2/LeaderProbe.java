package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** Checks whether a member is the leader, with a blocking {@code Maintenance.Status} call on a new connection. */
public final class LeaderProbe {
    static final Duration TIMEOUT = Duration.ofSeconds(1);
    static final String STATUS = "/etcdserverpb.Maintenance/Status";

    private static final int HEADER = 1;
    private static final int HEADER_MEMBER = 2;
    private static final int LEADER = 4;

    private LeaderProbe() {}

    /**
     * Returns whether the member reports itself as the leader.
     *
     * @throws IOException if the call fails or times out
     */
    public static boolean isLeader(InetSocketAddress address) throws IOException {
        return isLeaderStatus(UnaryCall.call(address, STATUS, new byte[0], TIMEOUT));
    }

    /** Returns whether the member ID in a StatusResponse equals its leader ID. */
    static boolean isLeaderStatus(ByteBuf status) {
        long member = 0;
        long leader = 0;
        ProtoReader response = new ProtoReader().wrap(status, status.readerIndex(), status.writerIndex());
        while (response.nextField()) {
            if (response.fieldNumber() == HEADER) {
                ProtoReader header = new ProtoReader().wrapNestedMessage(response);
                while (header.nextField()) {
                    member = header.fieldNumber() == HEADER_MEMBER ? header.value() : member;
                }
            } else if (response.fieldNumber() == LEADER) {
                leader = response.value();
            }
        }
        return leader != 0 && leader == member;
    }
}
