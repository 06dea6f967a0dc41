package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The stream on which one client renews leases, one at a time. */
final class KeepAliveStream extends BidiStream {
    private static final int TTL = 3;

    private final ProtoReader response = new ProtoReader();
    private @Nullable Call inFlight;

    KeepAliveStream(int id) {
        super(id);
    }

    @Override
    void registerCall(Call call) {
        inFlight = call;
    }

    @Override
    void onMessage(ByteBuf in, int from, int to) {
        long ttl = 0;
        response.wrap(in, from, to);
        while (response.nextField()) {
            if (response.fieldNumber() == TTL) {
                ttl = response.value();
            }
        }
        Call call = inFlight;
        inFlight = null;
        if (call != null && ttl > 0) {
            call.onResponse(true);
        } else if (call != null) {
            call.onError("the lease has expired");
        }
    }

    @Override
    void onEnd(String reason) {
        Call call = inFlight;
        inFlight = null;
        if (call != null) {
            call.onError(reason);
        }
    }

    @Override
    boolean hasOverdueRequest(long limit) {
        Call call = inFlight;
        return call != null && call.sentNanos() - limit < 0;
    }
}
