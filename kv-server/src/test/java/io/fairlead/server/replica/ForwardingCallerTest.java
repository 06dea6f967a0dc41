package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every method of {@link Caller} is forwarded. Reflection finds the methods, so new ones are covered
 * automatically.
 */
class ForwardingCallerTest {
    static Stream<Method> methods() {
        return Stream.of(Caller.class.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !method.isAnnotationPresent(Deprecated.class));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void forwards_the_arguments_and_returns_the_result(Method method) throws Exception {
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(ForwardingCallerTest::sampleValue)
                .toArray();
        Object result = sampleValue(method.getReturnType());
        List<Method> calls = new ArrayList<>();
        Caller delegate = (Caller) Proxy.newProxyInstance(
                Caller.class.getClassLoader(), new Class<?>[] {Caller.class}, (proxy, called, received) -> {
                    calls.add(called);
                    assertThat(Arrays.equals(received == null ? new Object[0] : received, arguments))
                            .isTrue();
                    return result;
                });

        assertThat(ForwardingCaller.class
                        .getMethod(method.getName(), method.getParameterTypes())
                        .getDeclaringClass())
                .as("the class that implements %s", method.getName())
                .isEqualTo(ForwardingCaller.class);
        assertThat(method.invoke(new ForwardingCaller(delegate) {}, arguments)).isEqualTo(result);
        assertThat(calls).containsExactly(method);
    }

    /** Returns a sample value of a type that differs from what the default methods of {@link Caller} return. */
    private static @Nullable Object sampleValue(Class<?> type) {
        if (type == String.class) {
            return "text";
        }
        if (type == boolean.class) {
            return true;
        }
        if (type == FloodGate.Lane.class) {
            return new FloodGate.Lane();
        }
        if (type.isInterface()) {
            return Proxy.newProxyInstance(
                    Caller.class.getClassLoader(), new Class<?>[] {type}, (proxy, called, received) -> null);
        }
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
