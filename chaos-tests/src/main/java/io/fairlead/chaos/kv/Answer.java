package io.fairlead.chaos.kv;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * The result of a store request: a response or an error.
 *
 * @param error the reason for the rejection, or null
 * @param response the response including its header, or null
 */
record Answer(@Nullable KvError error, @Nullable Message response) {
    static Answer of(Message response) {
        return new Answer(null, response);
    }

    static Answer refused(KvError error) {
        return new Answer(error, null);
    }

    /** Converts a result of the real store, parsing it as a response of the same type as the given message. */
    static Answer of(KvResult result, Message like) {
        return result.isError()
                ? refused(result.error())
                : of(result.toMessage(ResponseHeader.getDefaultInstance(), like.getParserForType()));
    }

    @Override
    public String toString() {
        Message some = response;
        return some == null
                ? String.valueOf(error)
                : some.getDescriptorForType().getName() + "{"
                        + TextFormat.printer().emittingSingleLine(true).printToString(some) + "}";
    }
}
