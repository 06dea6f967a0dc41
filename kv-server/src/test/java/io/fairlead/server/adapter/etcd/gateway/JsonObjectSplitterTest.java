package io.fairlead.server.adapter.etcd.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.adapter.etcd.gateway.JsonObjectSplitter.InvalidInputException;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests splitting a byte stream into JSON objects, regardless of packet boundaries. */
class JsonObjectSplitterTest {
    private static List<String> splitIntoObjects(String text, int packetBytes, int maxBytes)
            throws InvalidInputException {
        JsonObjectSplitter objects = new JsonObjectSplitter(maxBytes);
        Buffer all = Buffer.buffer(text);
        List<String> found = new ArrayList<>();
        for (int start = 0; start < all.length(); start += packetBytes) {
            objects.add(
                    all.slice(start, Math.min(all.length(), start + packetBytes)),
                    object -> found.add(new String(object, StandardCharsets.UTF_8)));
        }
        assertThat(objects.hasPartialObject()).isFalse();
        return found;
    }

    @Test
    void json_objects_are_split_correctly_for_any_packet_size() throws InvalidInputException {
        String[] objects = {"{}", "{\"a\":{\"b\":[1,{}]}}", "{\"c\":\"}{\\\\\\\"}ä\"}", "{ \"d\" : [ \"]\" ] }"};
        for (int packetBytes = 1; packetBytes < 80; packetBytes++) {
            assertThat(splitIntoObjects(" \n" + String.join("\r\n", objects) + "\t", packetBytes, 100))
                    .as("%s bytes a packet", packetBytes)
                    .containsExactly(objects);
            assertThat(splitIntoObjects(String.join("", objects), packetBytes, 100))
                    .containsExactly(objects);
        }
    }

    @Test
    void input_that_is_not_a_json_object_is_rejected() {
        for (String text : List.of("x", "1", "\"{}\"", "}", "{}]", "[".repeat(101))) {
            assertThatThrownBy(() -> splitIntoObjects(text, 100, 1000))
                    .as(text)
                    .isInstanceOf(InvalidInputException.class);
        }
    }

    @Test
    void object_above_the_size_limit_is_rejected() throws InvalidInputException {
        String object = "{\"a\":\"" + "x".repeat(93) + "\"}";

        assertThat(splitIntoObjects(object + object, 7, object.length())).containsExactly(object, object);
        assertThatThrownBy(() -> splitIntoObjects(object, 7, object.length() - 1))
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        rejected -> assertThat(rejected.isTooLarge()).isTrue());
    }
}
