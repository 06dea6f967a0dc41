package io.fairlead.server.adapter.grpc;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the standard gRPC services. */
public final class GrpcLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("gRPC reflection");

    static final Limit REFLECTION_REQUEST =
            GROUP.bytes("reflection_request_bytes", "Size of a reflection request", 4 << 10, "The stream is closed.");
    static final Limit UNREAD_REFLECTION = GROUP.bytes(
            "reflection_unread_bytes",
            "Size of the unread responses of a reflection stream",
            1 << 20,
            "The stream is closed.");

    private GrpcLimits() {}
}
