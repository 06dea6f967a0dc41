package io.fairlead.server.adapter.etcd.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.kv.proto.TxnRequest;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** The fuzz target for requests to the etcd JSON gateway. */
public final class GatewayInput {
    private static final int MAX_OBJECT_BYTES = 1 << 20;

    private GatewayInput() {}

    /** Returns the fuzz target for a stream of JSON requests. */
    public static List<Decoder> decoders() {
        return List.of(Decoder.withTextSamples(
                "gateway: requests",
                JsonObjectSplitter.InvalidInputException.class,
                input -> {
                    new JsonObjectSplitter(MAX_OBJECT_BYTES).add(Buffer.buffer(input), GatewayInput::parseTxnJson);
                    return null;
                },
                "{\"compare\":[{\"key\":\"Zm9v\",\"target\":\"VERSION\",\"result\":\"EQUAL\",\"version\":\"3\"}],"
                        + "\"success\":[{\"request_put\":{\"key\":\"Zm9v\",\"value\":\"YmFy\",\"lease\":7}}]}",
                "{\"failure\":[{\"requestTxn\":{\"success\":[{\"requestRange\":{\"key\":\"Zm9v\","
                        + "\"limit\":1e3,\"keys_only\":true}}]}}]}\n{}"));
    }

    private static void parseTxnJson(byte[] object) {
        try {
            var unused = ProtoJson.parse(object, TxnRequest.getDefaultInstance());
        } catch (InvalidProtocolBufferException e) {
            // This exception is the expected rejection of an invalid request.
        }
    }
}
