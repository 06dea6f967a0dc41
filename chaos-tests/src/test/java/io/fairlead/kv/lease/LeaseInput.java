package io.fairlead.kv.lease;

import io.fairlead.chaos.input.Decoder;
import java.nio.ByteBuffer;
import java.util.List;

/** The fuzz target for the lease requests that members send to the leader. */
public final class LeaseInput {
    private LeaseInput() {}

    /** Returns the fuzz target for lease requests. */
    public static List<Decoder> decoders() {
        byte[] question = new byte[1 + 2 * 9];
        question[0] = 1;
        return List.of(new Decoder("leases: requests", List.of(question), IllegalArgumentException.class, input -> {
            Question asked = Question.decode(ByteBuffer.wrap(input));
            ByteBuffer answer = asked.newAnswer();
            for (int i = 0; i < asked.size(); i++) {
                Question.answer(answer, new TimeToLive(asked.lease(i), asked.isRenewal(i) ? 1 : 0));
            }
            return null;
        }));
    }
}
