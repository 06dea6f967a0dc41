package io.fairlead.server.adapter.etcd.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.kv.proto.WatchResponse;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that printing a message as JSON in chunks gives the same text as printing it at once. */
class JsonPrinterTest {
    private static String printInChunks(Message message, int partLength) throws IOException {
        JsonPrinter printer = new JsonPrinter(message.getDefaultInstanceForType(), message.toByteArray());
        StringBuilder text = new StringBuilder();
        while (!printer.isDone()) {
            text.append(printer.next(partLength));
        }
        return text.toString();
    }

    private static KeyValue randomKeyValue(Random random) {
        byte[] value = new byte[random.nextInt(40)];
        random.nextBytes(value);
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(value))
                .setValue(ByteString.copyFrom(value))
                .setModRevision(random.nextInt(3))
                .setLease(random.nextLong())
                .build();
    }

    private static List<Message> randomMessages(Random random) {
        ResponseHeader header = ResponseHeader.newBuilder()
                .setClusterId(random.nextLong())
                .setRevision(random.nextInt(2))
                .build();
        RangeResponse.Builder range = RangeResponse.newBuilder().setHeader(header);
        WatchResponse.Builder watch = WatchResponse.newBuilder().setCreated(random.nextBoolean());
        LeaseTimeToLiveResponse.Builder lease =
                LeaseTimeToLiveResponse.newBuilder().setID(random.nextLong()).setTTL(-1);
        StatusResponse.Builder status = StatusResponse.newBuilder();
        for (int count = random.nextInt(5); count > 0; count--) {
            KeyValue keyValue = randomKeyValue(random);
            range.addKvs(keyValue);
            watch.addEvents(Event.newBuilder().setTypeValue(random.nextInt(2)).setKv(keyValue));
            lease.addKeys(keyValue.getKey());
            status.addErrors("a \"quoted\" {brace}, [ä]");
        }
        return List.of(
                header,
                range.build(),
                range.setMore(true).setCount(7).build(),
                watch.build(),
                lease.build(),
                status.build(),
                RangeResponse.getDefaultInstance());
    }

    @Test
    void chunked_output_equals_unchunked_output_for_any_chunk_size() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            for (Message message : randomMessages(random)) {
                assertThat(printInChunks(message, 1 + random.nextInt(100)))
                        .as("round %s", round)
                        .isEqualTo(ProtoJson.print(message));
            }
        }
    }

    @Test
    void unknown_protobuf_fields_are_omitted() throws IOException {
        ByteString newer = RangeResponse.newBuilder()
                .setCount(3)
                .build()
                .toByteString()
                .concat(ByteString.copyFrom(new byte[] {(byte) 0xb8, 0x3f, 5}));

        assertThat(printInChunks(RangeResponse.parseFrom(newer), 1000)).isEqualTo("{\"count\":\"3\"}");
    }
}
