package io.fairlead.server.adapter.shared;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class ResponseCacheTest {
    private final MemoryBudget memory = new MemoryBudget(1 << 20, System::nanoTime);
    private final ResponseCache cache = new ResponseCache(memory, Duration.ofDays(1));
    private final List<Long> renderedRevisions = new ArrayList<>();

    private CompletionStage<WebResponse> getOrRenderResponse(long revision) {
        return cache.get(null, "key", 0, revision, () -> {
            renderedRevisions.add(revision);
            return completedTextBody("" + revision);
        });
    }

    private static CompletionStage<ResponseCache.Source> completedTextBody(String text) {
        return completedFuture(
                client -> WebResponse.of(200, "", HttpBody.of(text)).toFuture());
    }

    private static String awaitBodyText(CompletionStage<WebResponse> content) throws Exception {
        return new String(
                content.toCompletableFuture()
                        .get(60, TimeUnit.SECONDS)
                        .content()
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
        CompletionStage<WebResponse> first = cache.get(null, "key", 0, 1, () -> {
            started.complete(null);
            return release.thenCompose(any -> completedTextBody("1"));
        });
        started.get(60, TimeUnit.SECONDS);

        CompletionStage<WebResponse> second = getOrRenderResponse(2);
        CompletionStage<WebResponse> third = getOrRenderResponse(3);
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

    private HttpBody renderSharedBody(byte[] content) {
        BodySource.Writer writer = out -> () -> {
            out.write(content);
            return false;
        };
        ResponseCache.Source source = client -> WebResponse.of(200, "", HttpBody.streamed(BodySource.of(writer)))
                .toFuture();
        return cache.get(null, "key", 0, 1, () -> completedFuture(source))
                .toCompletableFuture()
                .join()
                .content();
    }

    static byte[] readStreamedBody(HttpBody streamed) {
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

        assertThat(readStreamedBody(renderSharedBody(content))).isEqualTo(content);

        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isBetween(1L, content.length / 20L);
        assertThat(readStreamedBody(renderSharedBody(new byte[0]))).isEqualTo(content);
        assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isZero();
    }

    @Test
    void response_that_is_too_large_even_when_compressed_is_streamed() {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);

        assertThat(readStreamedBody(renderSharedBody(content))).isEqualTo(content);
        assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isZero();
    }

    @Test
    void failed_rendering_is_not_cached() throws Exception {
        CompletionStage<WebResponse> failed = cache.get(null, "key", 0, 1, () -> {
            throw new IllegalStateException("no memory");
        });
        assertThatThrownBy(() -> awaitBodyText(failed)).hasRootCauseMessage("no memory");

        assertThat(awaitBodyText(getOrRenderResponse(1))).isEqualTo("1");
    }

    @Test
    void client_that_accepts_gzip_gets_the_compressed_form_as_it_is() throws IOException {
        byte[] content = "instance ".repeat(300_000).getBytes(UTF_8);
        renderSharedBody(content);

        HttpBody body = cache.get(gzipRequest(), "key", 0, 1, CompletableFuture::new)
                .toCompletableFuture()
                .join()
                .content();

        assertThat(new GZIPInputStream(new ByteArrayInputStream(body.compressed())).readAllBytes())
                .isEqualTo(content);
    }

    @Test
    void cache_without_cooldown_shares_a_rendering_only_for_the_same_version() throws Exception {
        ResponseCache exact = new ResponseCache(memory);
        CompletableFuture<String> text = new CompletableFuture<>();
        var first = exact.get(null, "key", 0, 2, () -> text.thenCompose(ResponseCacheTest::completedTextBody));
        var second = exact.get(null, "key", 0, 2, () -> completedTextBody("again"));

        assertThat(awaitBodyText(exact.get(null, "key", 0, 1, () -> completedTextBody("1"))))
                .isEqualTo("1");
        text.complete("2");
        assertThat(awaitBodyText(second)).isEqualTo(awaitBodyText(first)).isEqualTo("2");
        assertThat(exact.contains("key", 2)).isTrue();
        assertThat(exact.contains("key", 1)).isFalse();
    }

    private static WebRequest gzipRequest() {
        RequestFields headers = new RequestFields() {
            @Override
            public String get(String name) {
                return "gzip";
            }

            @Override
            public List<Map.Entry<String, String>> all() {
                return List.of();
            }
        };
        return new WebRequest("GET", "/", Map.of(), headers, headers, HttpBody.NONE, Caller.SERVER);
    }
}
