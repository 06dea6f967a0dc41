package io.fairlead.server.adapter.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.limits.MemoryBudget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class SharedResponseCacheTest {
    private final MemoryBudget memory = new MemoryBudget(1 << 20, System::nanoTime);
    private final SharedResponseCache cache = new SharedResponseCache(Duration.ofDays(1), memory);
    private final List<Long> renderedRevisions = new ArrayList<>();

    private CompletionStage<SharedBody> getOrRenderResponse(long revision) {
        return cache.get(revision, () -> {
            renderedRevisions.add(revision);
            return completedTextBody("" + revision);
        });
    }

    private static CompletionStage<SharedBody> completedTextBody(String text) {
        return completedFuture(new SharedBody.Plain(HttpBody.of(text)));
    }

    private static String awaitBodyText(CompletionStage<SharedBody> content) throws Exception {
        return new String(
                content.toCompletableFuture()
                        .get(60, TimeUnit.SECONDS)
                        .forClient(false)
                        .plain(),
                StandardCharsets.UTF_8);
    }

    @Test
    void response_is_rendered_once_per_revision() throws Exception {
        assertThat(awaitBodyText(getOrRenderResponse(7))).isEqualTo("7");
        assertThat(awaitBodyText(getOrRenderResponse(7))).isEqualTo("7");
        assertThat(awaitBodyText(getOrRenderResponse(5))).isEqualTo("7");

        assertThat(renderedRevisions).containsExactly(7L);
    }

    @Test
    void requests_that_arrive_during_rendering_share_the_next_rendering() throws Exception {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        CompletionStage<SharedBody> first = cache.get(1, () -> {
            started.complete(null);
            release.join();
            return completedTextBody("1");
        });
        started.get(60, TimeUnit.SECONDS);

        CompletionStage<SharedBody> second = getOrRenderResponse(2);
        CompletionStage<SharedBody> third = getOrRenderResponse(3);
        release.complete(null);

        assertThat(awaitBodyText(first)).isEqualTo("1");
        assertThat(awaitBodyText(second)).isEqualTo("3");
        assertThat(awaitBodyText(third)).isEqualTo("3");
        assertThat(renderedRevisions).containsExactly(3L);
    }

    @Test
    void response_is_charged_to_the_budget_and_dropped_when_memory_is_short() throws Exception {
        awaitBodyText(getOrRenderResponse(7));
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isPositive();

        memory.open(MemoryBudget.Use.RESPONSES).charge(memory.maxBytes());

        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isZero();
        assertThat(awaitBodyText(getOrRenderResponse(7))).isEqualTo("7");
        assertThat(renderedRevisions).containsExactly(7L, 7L);
    }

    private SharedBody renderSharedBody(byte[] content) {
        return SharedBody.render(
                        () -> BodySource.of(out -> () -> {
                            out.write(content);
                            return false;
                        }),
                        memory)
                .toCompletableFuture()
                .join();
    }

    private static byte[] readStreamedBody(HttpBody streamed) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        BodySource.Chunk chunk;
        do {
            chunk = requireNonNull(streamed.source())
                    .next()
                    .toCompletableFuture()
                    .join();
            all.writeBytes(chunk.bytes());
        } while (!chunk.isLast());
        return all.toByteArray();
    }

    @Test
    void large_response_is_kept_only_compressed() throws Exception {
        byte[] content = "instance ".repeat(300_000).getBytes(UTF_8);

        SharedBody body = renderSharedBody(content);

        assertThat(body.bytes()).isLessThan(content.length / 20);
        assertThat(readStreamedBody(body.forClient(false))).isEqualTo(content);
        assertThat(new GZIPInputStream(
                                new ByteArrayInputStream(body.forClient(true).compressed()))
                        .readAllBytes())
                .isEqualTo(content);
        assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isZero();
    }

    @Test
    void response_that_is_too_large_even_when_compressed_is_streamed() {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);

        assertThat(readStreamedBody(renderSharedBody(content).forClient(true))).isEqualTo(content);
        assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isZero();
    }

    @Test
    void failed_rendering_is_not_cached() throws Exception {
        CompletionStage<SharedBody> failed = cache.get(1, () -> {
            throw new IllegalStateException("no memory");
        });
        assertThatThrownBy(() -> awaitBodyText(failed)).hasRootCauseMessage("no memory");

        assertThat(awaitBodyText(getOrRenderResponse(1))).isEqualTo("1");
    }
}
