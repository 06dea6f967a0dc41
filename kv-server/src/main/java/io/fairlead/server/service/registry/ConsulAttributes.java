package io.fairlead.server.service.registry;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import java.util.List;
import java.util.function.Function;

/** The attributes of Consul's services that more than one protocol needs. They are stored in an instance's extras. */
public final class ConsulAttributes {
    /** The extra with the tags, as a JSON array. */
    public static final String TAGS = "consul.tags";

    /** The extra with the weight that applies while a check is in the warning state. */
    public static final String WARNING_WEIGHT = "consul.weights.warning";

    /** The extra with the node's name, in records of feature level 1. */
    public static final String NODE = "consul.node";

    /** The extra with the reason for maintenance mode, in records of feature level 1. */
    public static final String MAINTENANCE = "consul.maintenance";

    private ConsulAttributes() {}

    /** The node of an instance without a {@link NodeLink}: the one that it named at feature level 1, or its host. */
    static String unlinkedNodeName(Instance instance) {
        return instance.extras().getOrDefault(NODE, instance.host());
    }

    /** An instance's tags. */
    public static List<String> tags(RegisteredInstance registered) {
        return read(registered, TAGS, List.of(), text -> List.of(fromJson(text, String[].class)));
    }

    /** An instance's weight while it or its node has a check in the warning state. */
    public static int warningWeight(Instance instance) {
        String weight = instance.extras().getOrDefault(WARNING_WEIGHT, "1");
        return weight.matches("\\d{1,9}") ? Integer.parseInt(weight) : 1;
    }

    /** Parses an extra. A malformed one, which a client of another protocol may have written, is treated as absent. */
    public static <T> T read(RegisteredInstance registered, String name, T absent, Function<String, T> parser) {
        String text = registered.instance().extras().get(name);
        try {
            return text == null ? absent : parser.apply(text);
        } catch (RuntimeException e) {
            MalformedRecords.report(
                    "Consul service",
                    registered.instance().key().storeKey(),
                    registered.revision(),
                    "only its invalid extra " + name + " is ignored");
            return absent;
        }
    }

    /** Parses stored JSON. The exception does not quote it. */
    public static <T> T fromJson(String text, Class<T> type) {
        try {
            return requireNonNull(Json.MAPPER.readValue(text, type), "the value is null");
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the value is not JSON of the expected form", e);
        }
    }
}
