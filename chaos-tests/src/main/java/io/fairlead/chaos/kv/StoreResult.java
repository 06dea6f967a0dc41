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
record StoreResult(@Nullable KvError error, @Nullable Message response) {
    static StoreResult of(Message response) {
        return new StoreResult(null, response);
    }

    static StoreResult ofError(KvError error) {
        return new StoreResult(error, null);
    }

    /** Converts a result of the real store, parsing it as a response of the same type as the given message. */
    static StoreResult of(KvResult result, Message prototype) {
        return result.isError()
                ? ofError(result.error())
                : of(result.toMessage(ResponseHeader.getDefaultInstance(), prototype.getParserForType()));
    }

    @Override
    public String toString() {
        Message message = response;
        return message == null
                ? String.valueOf(error)
                : message.getDescriptorForType().getName() + "{"
                        + TextFormat.printer().emittingSingleLine(true).printToString(message) + "}";
    }
}
