package io.fairlead.raft.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.TimeoutNow;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Transport.Receiver;
import io.fairlead.raft.spi.Workers;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The compiler does not notice a missing override of a default method, so these tests find the methods by reflection. */
class ForwardingTransportTest {
    private static final RaftMessage MESSAGE = new TimeoutNow(1, 2, 3);

    private record Call(Method method, List<Object> arguments) {}

    private final List<Call> calls = new ArrayList<>();

    /** One argument or result for each type. None is what a default method returns. */
    private final Map<Class<?>, Object> samples = Map.of(
            long.class,
            7L,
            boolean.class,
            true,
            byte[].class,
            new byte[1],
            String.class,
            "host:1",
            Optional.class,
            Optional.of("refused"),
            OptionalLong.class,
            OptionalLong.of(7),
            CompletableFuture.class,
            new CompletableFuture<byte[]>(),
            RaftMessage.class,
            MESSAGE,
            Receiver.class,
            new ForwardingReceiver(recorder(Receiver.class)),
            Workers.class,
            (Workers) name -> {
                throw new UnsupportedOperationException();
            });

    static Stream<Method> transportMethods() {
        return Arrays.stream(Transport.class.getMethods());
    }

    static Stream<Method> receiverMethods() throws NoSuchMethodException {
        Method untagged = Receiver.class.getMethod("onMessage", long.class, RaftMessage.class);
        return Arrays.stream(Receiver.class.getMethods()).filter(method -> !method.equals(untagged));
    }

    @ParameterizedTest
    @MethodSource("transportMethods")
    void transport_forwards_the_arguments_and_the_result(Method method) throws ReflectiveOperationException {
        assertForwarded(new ForwardingTransport(recorder(Transport.class)), method);
    }

    @ParameterizedTest
    @MethodSource("receiverMethods")
    void receiver_forwards_the_arguments_and_the_result(Method method) throws ReflectiveOperationException {
        assertForwarded(new ForwardingReceiver(recorder(Receiver.class)), method);
    }

    @Test
    void message_without_a_history_tag_is_forwarded_with_tag_zero() {
        new ForwardingReceiver(recorder(Receiver.class)).onMessage(7, MESSAGE);

        assertThat(calls).extracting(Call::arguments).containsExactly(List.of(7L, 0L, MESSAGE));
    }

    private void assertForwarded(Object wrapper, Method method) throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : method.getParameterTypes()) {
            // Numbers differ by position, so that swapped arguments fail.
            arguments.add(
                    type == long.class
                            ? Long.valueOf(10L + arguments.size())
                            : requireNonNull(samples.get(type), "add a sample of " + type));
        }

        Object result = method.invoke(wrapper, arguments.toArray());

        assertThat(calls).containsExactly(new Call(method, arguments));
        assertThat(result).isEqualTo(samples.get(method.getReturnType()));
    }

    private <T> T recorder(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            calls.add(new Call(method, args == null ? List.of() : List.of(args)));
            return samples.get(method.getReturnType());
        }));
    }
}
