package io.fairlead.server.adapter.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonStreamTest {
    private final JsonStream json = JsonStream.text(
                    Json.MAPPER.createObjectNode().put("revision", 7))
            .add("none", List::<String>of, TextNode::valueOf)
            .add("items", () -> Collections.nCopies(400, "x".repeat(1_000)), TextNode::valueOf);

    @Test
    void list_that_does_not_fit_into_memory_can_be_streamed() throws IOException {
        assertThat(json.renderer().renderIfSmall()).isNull();
        assertThatThrownBy(() -> json.render(new MemoryBudget(512 << 10, System::nanoTime)))
                .isInstanceOf(LimitExceededException.class);

        byte[] streamed = ResponseCacheTest.readStreamedBody(json.renderer().toBody());

        assertThat(streamed).isEqualTo(json.render(MemoryBudget.forHeap()).plain());
        assertThat(Json.MAPPER.readTree(streamed).get("items")).hasSize(400);
    }

    @Test
    void text_omits_null_items_keeps_emoji_and_ends_with_a_line_break() {
        JsonStream text = JsonStream.text(Json.MAPPER.createObjectNode().put("a", 1))
                .add("b", () -> List.of("", "😀", "c"), item -> item.isEmpty() ? null : TextNode.valueOf(item));

        assertThat(text.toResponse().content().plain())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"a\":1,\"b\":[\"😀\",\"c\"]}\n");
    }

    @Test
    void large_document_without_lists_is_not_streamed() {
        ObjectNode document =
                Json.MAPPER.createObjectNode().put("a", "x".repeat(300_000)).put("b", 1);

        assertThat(JsonStream.of(document).renderer().renderIfSmall())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(document.toString());
    }
}
