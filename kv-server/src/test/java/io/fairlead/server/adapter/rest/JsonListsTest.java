package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.TextNode;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonListsTest {
    private final JsonLists json = new JsonLists(RegistryJson.object().put("revision", 7))
            .add("none", List::<String>of, TextNode::valueOf)
            .add("items", () -> Collections.nCopies(200, "x".repeat(1_000)), TextNode::valueOf);

    @Test
    void list_that_does_not_fit_into_memory_can_be_streamed() throws IOException {
        assertThat(json.renderIfSmall()).isEmpty();
        assertThatThrownBy(() -> json.render(new MemoryBudget(512 << 10, System::nanoTime)))
                .isInstanceOf(LimitExceededException.class);

        BodySource source = BodySource.of(json);
        ByteArrayOutputStream streamed = new ByteArrayOutputStream();
        BodySource.Chunk chunk;
        do {
            chunk = source.next().toCompletableFuture().join();
            streamed.writeBytes(chunk.bytes());
        } while (!chunk.isLast());

        assertThat(streamed.toByteArray())
                .isEqualTo(json.render(MemoryBudget.forHeap()).plain());
        assertThat(Json.MAPPER.readTree(streamed.toByteArray()).get("items")).hasSize(200);
    }
}
