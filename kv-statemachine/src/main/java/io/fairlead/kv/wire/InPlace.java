package io.fairlead.kv.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/** Reads messages without a copy of their fields of bytes. Whoever keeps such a field keeps all that it was read from. */
public final class InPlace {
    private InPlace() {}

    /** As {@link Parser#parseFrom(ByteString)}. */
    public static <M> M parse(Parser<M> parser, ByteString bytes) throws InvalidProtocolBufferException {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        M message = parser.parseFrom(in);
        in.checkLastTagWas(0);
        return message;
    }
}
