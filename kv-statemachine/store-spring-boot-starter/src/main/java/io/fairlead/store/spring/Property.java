package io.fairlead.store.spring;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A value with the name that errors use for it. An empty value counts as absent, as after {@code ${TOKEN:}}. */
record Property<T>(String name, @Nullable T value) {
    static <T> Property<T> of(String suffix, @Nullable T value) {
        return named(FairleadStoreProperties.PREFIX + "." + suffix, value);
    }

    static <T> Property<T> named(String name, @Nullable T value) {
        boolean isEmpty =
                (value instanceof String text && text.isBlank()) || (value instanceof List<?> list && list.isEmpty());
        return new Property<>(name, isEmpty ? null : value);
    }

    boolean isSet() {
        return value != null;
    }

    T get() {
        return Objects.requireNonNull(value, name);
    }

    void ifSet(Consumer<T> setter) {
        if (value != null) {
            map(present -> {
                setter.accept(present);
                return present;
            });
        }
    }

    /** Adds this property's name to the error if the function rejects the value. */
    <R> R map(Function<T, R> function) {
        try {
            return function.apply(get());
        } catch (IllegalArgumentException e) {
            // Spring Boot shows the root cause most prominently, so it must be the one with the name.
            IllegalArgumentException named = new IllegalArgumentException("invalid " + name + ": " + e.getMessage());
            named.addSuppressed(e);
            throw named;
        }
    }

    void excludes(Property<?>... others) {
        reject(" cannot be combined with ", Stream.of(others).filter(Property::isSet));
    }

    void requires(Property<?>... others) {
        reject(" also needs ", Stream.of(others).filter(other -> !other.isSet()));
    }

    private void reject(String relation, Stream<Property<?>> others) {
        List<String> names = others.map(Property::name).toList();
        if (isSet() && !names.isEmpty()) {
            throw new IllegalArgumentException(name + relation + String.join(", ", names));
        }
    }
}
