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
    private static List<String> cut(String text, int packetBytes, int maxBytes) throws InvalidInputException {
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
    void objects_are_found_wherever_packets_end() throws InvalidInputException {
        String[] objects = {"{}", "{\"a\":{\"b\":[1,{}]}}", "{\"c\":\"}{\\\\\\\"}ä\"}", "{ \"d\" : [ \"]\" ] }"};
        for (int packetBytes = 1; packetBytes < 80; packetBytes++) {
            assertThat(cut(" \n" + String.join("\r\n", objects) + "\t", packetBytes, 100))
                    .as("%s bytes a packet", packetBytes)
                    .containsExactly(objects);
            assertThat(cut(String.join("", objects), packetBytes, 100)).containsExactly(objects);
        }
    }

    @Test
    void what_is_no_object_is_refused_at_once() {
        for (String text : List.of("x", "1", "\"{}\"", "}", "{}]", "[".repeat(101))) {
            assertThatThrownBy(() -> cut(text, 100, 1000)).as(text).isInstanceOf(InvalidInputException.class);
        }
    }

    @Test
    void an_object_may_be_as_large_as_said_and_no_larger() throws InvalidInputException {
        String object = "{\"a\":\"" + "x".repeat(93) + "\"}";

        assertThat(cut(object + object, 7, object.length())).containsExactly(object, object);
        assertThatThrownBy(() -> cut(object, 7, object.length() - 1))
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        refused -> assertThat(refused.isTooLarge()).isTrue());
    }
}
