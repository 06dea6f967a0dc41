package io.fairlead.server.adapter.spi;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.replica.Protocol;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects a protocol adapter to the server. There is one instance per process, so it has no state. */
public interface AdapterModule {
    /** The protocol whose anonymous role applies to the adapter's HTTP routes; null if none does. */
    default @Nullable Protocol protocol() {
        return null;
    }

    /** The adapter's options. They become flags, environment variables, file entries and lines of {@code --help}. */
    default List<Option> options() {
        return List.of();
    }

    /** The adapter's limits. They become metrics, and a table of the manual's page of limits. */
    default List<LimitGroup> limits() {
        return List.of();
    }

    /** Adds a message to {@code problems} for each invalid value. The server does not start if there is one. */
    default void validate(OptionValues values, List<String> problems) {}

    /** Ports that the adapter's clients expect, and that serve everything that the client URLs serve. */
    default List<Integer> clientPorts(OptionValues values) {
        return List.of();
    }

    /** Adds the adapter's routes, RPCs and ports to a member that is starting. */
    void start(AdapterContext context);
}
