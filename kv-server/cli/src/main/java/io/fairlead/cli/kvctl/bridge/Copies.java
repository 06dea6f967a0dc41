package io.fairlead.cli.kvctl.bridge;

import com.google.protobuf.ByteString;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceJson;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.RegistrationApi;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Makes and recognizes the copies of one bridge. A copy's mark names the bridge, the original, and a digest of the
 * original's values. Only marks are compared, so a registry that rounds or drops values cannot cause endless rewrites.
 */
public final class Copies {
    /** The metadata entry with the name of the side that has the original. */
    public static final String ORIGIN = "fairlead-origin";

    /** The metadata entry with the mark. */
    public static final String MARK = "fairlead-copy";

    private static final int BRIDGE_LENGTH = 6;
    private static final int IDENTITY_LENGTH = 16;
    private static final int VALUES_LENGTH = 10;

    /** Other extras tie an instance to a connection, a node or a znode of its own side. */
    private static final Pattern PORTABLE_EXTRA =
            Pattern.compile("consul\\.(tags|weights\\.warning|taggedAddresses)|nacos\\.cluster|eureka\\..*");

    private final String bridge;

    /** The order of the names does not matter, so either of two sites can take the bridge over. */
    Copies(String name, String otherName) {
        bridge = digest(new TreeSet<>(List.of(name, otherName)).toString()).substring(0, BRIDGE_LENGTH);
    }

    public static String digest(String text) {
        return digest(ByteString.copyFromUtf8(text));
    }

    /** Returns 32 hexadecimal digits. */
    public static String digest(ByteString bytes) {
        return HexFormat.of().formatHex(Hashes.sha256().digest(bytes.toByteArray()), 0, 16);
    }

    /** Whether any bridge has written an instance. */
    public static boolean isCopy(Instance instance) {
        return instance.reported().metadata().containsKey(MARK);
    }

    public static String markOf(Instance instance) {
        return instance.reported().metadata().getOrDefault(MARK, "");
    }

    boolean owns(Instance instance) {
        String mark = markOf(instance);
        return mark.length() == BRIDGE_LENGTH + IDENTITY_LENGTH + VALUES_LENGTH && mark.startsWith(bridge);
    }

    /** The part of a mark that is the same for one address of one service, on both sides. */
    static String identityIn(String mark) {
        return mark.substring(BRIDGE_LENGTH, BRIDGE_LENGTH + IDENTITY_LENGTH);
    }

    static String addressOf(Instance instance) {
        return InstanceMapping.host(instance, InstanceMapping.isSecure(instance)) + ":"
                + InstanceMapping.port(instance);
    }

    /** The mark that a copy gets. {@code serviceKey} is the same on both sides. */
    String markFor(Instance original, String serviceKey, String targetName) {
        return bridge
                + digest(serviceKey + "\n" + addressOf(original)).substring(0, IDENTITY_LENGTH)
                + digest(InstanceJson.write(
                                values(original, targetName, Map.of()).build()))
                        .substring(0, VALUES_LENGTH);
    }

    /** The copy has an ID of its own, so that an application that moves never registers over it. */
    static Instance copyOf(Instance original, String targetName, String origin, String mark) {
        return values(original, targetName, Map.of(ORIGIN, origin, MARK, mark))
                .id(origin + "-" + identityIn(mark))
                .build();
    }

    /** What callers see of an instance. It keeps its protocol, so that it is translated as the original is. */
    private static InstanceBuilder values(Instance original, String service, Map<String, String> marks) {
        RegistrationApi api = original.reported().api();
        Map<String, String> metadata = new TreeMap<>(
                original.overrides() == null
                        ? original.metadata()
                        : InstanceMapping.metadata(original, api, ServiceWeights.UNSCALED));
        metadata.putAll(marks);
        Map<String, String> extras = new TreeMap<>(original.extras());
        extras.keySet().removeIf(name -> !PORTABLE_EXTRA.matcher(name).matches());
        return new InstanceBuilder()
                .api(api == RegistrationApi.ZOOKEEPER ? RegistrationApi.HTTP : api) // No client has its znode.
                .group(original.group())
                .service(service)
                .host(original.host())
                .port(original.port())
                .securePort(original.securePort())
                .weight(InstanceMapping.weight(original, api, ServiceWeights.UNSCALED))
                .zone(InstanceMapping.zone(original))
                .metadata(metadata)
                .extras(extras);
    }
}
