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
    private final SharedResponseCache answer = new SharedResponseCache(Duration.ofDays(1), memory);
    private final List<Long> made = new ArrayList<>();

    private CompletionStage<SharedBody> ask(long revision) {
        return answer.get(revision, () -> {
            made.add(revision);
            return body("" + revision);
        });
    }

    private static CompletionStage<SharedBody> body(String text) {
        return completedFuture(new SharedBody.Plain(HttpBody.of(text)));
    }

    private static String text(CompletionStage<SharedBody> content) throws Exception {
        return new String(
                content.toCompletableFuture()
                        .get(60, TimeUnit.SECONDS)
                        .forClient(false)
                        .plain(),
                StandardCharsets.UTF_8);
    }

    @Test
    void it_is_made_once_for_a_revision() throws Exception {
        assertThat(text(ask(7))).isEqualTo("7");
        assertThat(text(ask(7))).isEqualTo("7");
        assertThat(text(ask(5))).isEqualTo("7");

        assertThat(made).containsExactly(7L);
    }

    @Test
    void whoever_asks_while_one_is_made_shares_the_next() throws Exception {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        CompletionStage<SharedBody> first = answer.get(1, () -> {
            begun.complete(null);
            mayEnd.join();
            return body("1");
        });
        begun.get(60, TimeUnit.SECONDS);

        CompletionStage<SharedBody> second = ask(2);
        CompletionStage<SharedBody> third = ask(3);
        mayEnd.complete(null);

        assertThat(text(first)).isEqualTo("1");
        assertThat(text(second)).isEqualTo("3");
        assertThat(text(third)).isEqualTo("3");
        assertThat(made).containsExactly(3L);
    }

    @Test
    void a_response_is_charged_to_the_budget_and_dropped_when_memory_is_short() throws Exception {
        text(ask(7));
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isPositive();

        memory.open(MemoryBudget.Use.RESPONSES).charge(memory.maxBytes());

        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isZero();
        assertThat(text(ask(7))).isEqualTo("7");
        assertThat(made).containsExactly(7L, 7L);
    }

    private SharedBody render(byte[] content) {
        return SharedBody.render(
                        () -> BodySource.of(out -> () -> {
                            out.write(content);
                            return false;
                        }),
                        memory)
                .toCompletableFuture()
                .join();
    }

    private static byte[] read(HttpBody streamed) {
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
    void a_large_response_is_kept_only_compressed() throws Exception {
        byte[] content = "instance ".repeat(300_000).getBytes(UTF_8);

        SharedBody body = render(content);

        assertThat(body.bytes()).isLessThan(content.length / 20);
        assertThat(read(body.forClient(false))).isEqualTo(content);
        assertThat(new GZIPInputStream(
                                new ByteArrayInputStream(body.forClient(true).compressed()))
                        .readAllBytes())
                .isEqualTo(content);
        assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isZero();
    }

    @Test
    void a_response_that_is_too_large_even_when_compressed_is_streamed() {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);

        assertThat(read(render(content).forClient(true))).isEqualTo(content);
        assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isZero();
    }

    @Test
    void one_that_failed_is_made_anew() throws Exception {
        CompletionStage<SharedBody> failed = answer.get(1, () -> {
            throw new IllegalStateException("no memory");
        });
        assertThatThrownBy(() -> text(failed)).hasRootCauseMessage("no memory");

        assertThat(text(ask(1))).isEqualTo("1");
    }
}
