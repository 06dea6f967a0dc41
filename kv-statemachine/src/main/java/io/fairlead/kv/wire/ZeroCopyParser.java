package io.fairlead.kv.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/**
 * Parses protobuf messages without copying their bytes fields. A reference to such a field keeps the whole input in
 * memory.
 */
public final class ZeroCopyParser {
    private ZeroCopyParser() {}

    /** Parses a message like {@link Parser#parseFrom(ByteString)}, but its bytes fields share the input's memory. */
    public static <M> M parse(Parser<M> parser, ByteString bytes) throws InvalidProtocolBufferException {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        M message = parser.parseFrom(in);
        in.checkLastTagWas(0);
        return message;
    }
}
