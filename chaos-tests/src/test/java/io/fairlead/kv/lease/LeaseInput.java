package io.fairlead.kv.lease;

import io.fairlead.chaos.input.Decoder;
import java.nio.ByteBuffer;
import java.util.List;

/** The fuzz target for the lease requests that members send to the leader. */
public final class LeaseInput {
    private LeaseInput() {}

    /** Returns the fuzz target for lease requests. */
    public static List<Decoder> decoders() {
        byte[] sample = new byte[1 + 2 * 9];
        sample[0] = 1;
        return List.of(new Decoder("leases: requests", List.of(sample), IllegalArgumentException.class, input -> {
            LeaseBatchRequest request = LeaseBatchRequest.decode(ByteBuffer.wrap(input));
            ByteBuffer response = request.allocateResponse();
            for (int i = 0; i < request.size(); i++) {
                LeaseBatchRequest.writeTimeToLive(
                        response, new TimeToLive(request.leaseIdAt(i), request.isRenewal(i) ? 1 : 0));
            }
            return null;
        }));
    }
}
