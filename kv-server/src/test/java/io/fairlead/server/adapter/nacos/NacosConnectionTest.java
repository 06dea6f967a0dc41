package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NacosConnectionTest {
    private final MemoryBudget memory = new MemoryBudget(1 << 20, System::nanoTime);
    private final FakeStream stream = new FakeStream();
    private final NacosConnection connection = new NacosConnection("id", stream, memory);
    private final List<String> running = new ArrayList<>();

    private static final class FakeStream implements Responses {
        final BlockingQueue<byte[]> sent = new LinkedBlockingQueue<>();
        volatile int waitingBytes;
        volatile Runnable onDrained = () -> {};

        @Override
        public void send(byte[]... parts) {
            sent.add(NacosMessage.join(List.of(parts)));
        }

        @Override
        public void end() {}

        @Override
        public void fail(RpcError error) {}

        @Override
        public int waitingBytes() {
            return waitingBytes;
        }

        @Override
        public void whenDrained(Runnable action) {
            onDrained = action;
        }
    }

    private void subscribe(long bytesEach, String... subjects) {
        connection.subscribeAll(List.of(subjects), any -> bytesEach, any -> () -> {}, subject -> {
            running.add(subject);
            return () -> running.remove(subject);
        });
    }

    @Test
    void subscriptions_are_charged_once_and_released_on_close() {
        long own = memory.bytes(MemoryBudget.Use.SUBSCRIPTIONS);
        subscribe(1000, "a", "b");
        subscribe(1000, "b", "c");
        connection.unsubscribe("a");
        assertThat(memory.bytes(MemoryBudget.Use.SUBSCRIPTIONS)).isEqualTo(own + 2000);

        connection.onClosed();

        assertThat(running).isEmpty();
        assertThat(memory.bytes(MemoryBudget.Use.SUBSCRIPTIONS)).isZero();
    }

    @Test
    void request_above_the_memory_limit_creates_no_subscriptions() {
        assertThatThrownBy(() -> subscribe(100_000, "a", "b", "c")).hasMessageContaining("subscription_memory_bytes");
        assertThat(running).isEmpty();
    }

    private void pushVersionToClient(int version) {
        connection.push(
                "a", NacosMessage.push("Push").with("version", "v" + version), () -> pushVersionToClient(version));
    }

    @Test
    void client_that_did_not_read_receives_only_the_latest_push() throws Exception {
        subscribe(1000, "a");
        stream.waitingBytes = Integer.MAX_VALUE;
        pushVersionToClient(1);
        pushVersionToClient(2);
        assertThat(stream.sent).isEmpty();

        stream.waitingBytes = 0;
        stream.onDrained.run();

        Payload payload = Payload.parseFrom(requireNonNull(stream.sent.poll(60, TimeUnit.SECONDS)));
        assertThat(NacosGrpcRequest.of(Caller.SERVER, payload).text("version")).isEqualTo("v2");
        assertThat(stream.sent).isEmpty();
    }
}
