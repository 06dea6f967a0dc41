package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.service.registry.RegistrationApi.ZOOKEEPER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.zookeeper.ServiceScope.Level;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.ServiceWeights;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts between registry instances and znodes. Curator's service discovery stores JSON at {@code /services/NAME/ID};
 * Dubbo uses a URL as the name of a node under {@code /dubbo/INTERFACE/providers}. Dubbo services get the registry
 * names that Dubbo's Nacos client uses, so clients of both protocols find each other.
 */
record ServiceNodeCodec(String servicesPath) {
    /** The key in an instance's extras that marks it as derived from a znode. Its value is the path. */
    static final String PATH_EXTRA = "zookeeper.path";

    private static final String DUBBO = "/dubbo";
    private static final String PROVIDERS = "providers";
    private static final Set<String> DUBBO_CATEGORIES = Set.of(PROVIDERS, "consumers", "configurators", "routers");

    /** The znode that represents an instance. Its data is built on demand. */
    record ServiceNode(String path, Supplier<ByteString> data) {}

    /** What the znode of an instance depends on, apart from the instance. */
    record NodeFormat(ServiceWeights weights, boolean hasSpringPayload) {}

    boolean mayBeServicePath(String path) {
        return path.startsWith(servicesPath) || path.startsWith(DUBBO);
    }

    /** Whether a node is at a place where clients register instances. */
    boolean isInstancePath(String path) {
        if (!mayBeServicePath(path)) {
            return false;
        }
        String parent = TreePaths.parent(path);
        String above = TreePaths.parent(parent);
        return above.equals(servicesPath)
                || (TreePaths.lastSegment(parent).equals(PROVIDERS)
                        && TreePaths.parent(above).equals(DUBBO));
    }

    /** Returns the part of the registry that a path stands for; null if it has nothing to do with services. */
    @Nullable ServiceScope scopeOf(String path) {
        if (path.startsWith(DUBBO + "/")) {
            try {
                return dubboScopeOf(path);
            } catch (IllegalArgumentException e) {
                return null; // The name is not URL-encoded.
            }
        }
        if (path.startsWith(servicesPath + "/")) {
            String[] names = path.substring(servicesPath.length() + 1).split("/", 3);
            return names.length > 2
                    ? null
                    : ServiceScope.of(names.length == 1 ? Level.SERVICE : Level.INSTANCE, names[0]);
        }
        if ((servicesPath + "/").startsWith(TreePaths.childPath(path, ""))) {
            return ServiceScope.ofPrefix(Level.ABOVE, "");
        }
        return path.equals(DUBBO) ? ServiceScope.ofPrefix(Level.ABOVE, PROVIDERS + ":") : null;
    }

    /** Dubbo also keeps its configuration and metadata below {@code /dubbo}. They belong to no service. */
    private static @Nullable ServiceScope dubboScopeOf(String path) {
        String[] names = path.substring(DUBBO.length() + 1).split("/", 4);
        if (names.length > 3 || (names.length > 1 && !DUBBO_CATEGORIES.contains(names[1]))) {
            return null;
        }
        if (names.length == 3 && names[1].equals(PROVIDERS)) {
            return ServiceScope.of(Level.INSTANCE, dubboService(path));
        }
        return ServiceScope.ofPrefix(
                names.length == 1 ? Level.ABOVE : Level.SERVICE,
                PROVIDERS + ":" + URLDecoder.decode(names[0], UTF_8) + ":");
    }

    /** Returns the node that has all services of Dubbo or of Curator below it, given the path of one of them. */
    String baseOf(String path) {
        return path.startsWith(DUBBO + "/") ? DUBBO : servicesPath;
    }

    /** Whether a path is at or below the base of Dubbo or of Curator's services. */
    boolean isInBase(String path) {
        return (path + "/").startsWith(baseOf(path + "/") + "/");
    }

    /** The path of the znode with which an instance has registered; null if it has used another protocol. */
    static @Nullable String pathOf(Instance instance) {
        return instance.extras().get(PATH_EXTRA);
    }

    /** The key that the instance at a path has in a scope. Throws an {@code IllegalArgumentException} if it is invalid. */
    static InstanceKey keyOf(RegistryScope scope, String path) {
        return path.startsWith(DUBBO + "/")
                ? scope.instance(dubboService(path), dubboId(dubboAddress(path)))
                : scope.instance(TreePaths.lastSegment(TreePaths.parent(path)), TreePaths.lastSegment(path));
    }

    /**
     * Converts a node to an instance.
     *
     * @throws IllegalArgumentException if the node does not describe one
     * @throws LimitExceededException if it is too large
     */
    Instance toInstance(String path, Znode node) {
        ZooKeeperLimits.SERVICE_NODE.check((long) path.length() + node.getData().size());
        Instance instance = (path.startsWith(DUBBO + "/") ? fromDubbo(path) : fromCurator(path, node))
                .extras(Map.of(PATH_EXTRA, path))
                .build();
        var unused = instance.key(); // checks the names
        return instance;
    }

    private static InstanceBuilder fromCurator(String path, Znode node) {
        JsonNode json;
        try {
            json = RequestJson.parse(node.getData().toByteArray());
        } catch (IOException e) {
            throw new IllegalArgumentException("its data is not JSON", e);
        }
        Map<String, String> metadata = new HashMap<>();
        json.at("/payload/metadata")
                .properties()
                .forEach(field -> metadata.put(field.getKey(), field.getValue().asText("")));
        boolean isUp = json.path("enabled").asBoolean(true)
                && metadata.getOrDefault("instance_status", "UP").equalsIgnoreCase("UP");
        return new InstanceBuilder()
                .api(ZOOKEEPER)
                .service(TreePaths.lastSegment(TreePaths.parent(path)))
                .id(TreePaths.lastSegment(path))
                .host(json.path("address").asText(""))
                .port(json.path("port").asInt(0))
                .securePort(json.path("sslPort").asInt(0))
                .status(isUp ? InstanceStatus.UP : InstanceStatus.OUT_OF_SERVICE)
                .metadata(metadata);
    }

    /** A provider's URL without its parameters. */
    private static URI dubboAddress(String path) {
        String[] halves = URLDecoder.decode(TreePaths.lastSegment(path), UTF_8).split("\\?", 2);
        URI url = URI.create(halves[0]);
        if (url.getHost() == null || url.getScheme() == null || halves.length < 2) {
            throw new IllegalArgumentException("the znode name is not a Dubbo provider URL");
        }
        return url;
    }

    private static String dubboId(URI address) {
        return address.getScheme() + "@" + address.getAuthority();
    }

    private static InstanceBuilder fromDubbo(String path) {
        URI url = dubboAddress(path);
        Map<String, String> metadata = new HashMap<>(Map.of(
                "category",
                PROVIDERS,
                "protocol",
                url.getScheme(),
                "path",
                url.getPath().replaceFirst("^/", "")));
        dubboParameters(path).forEach(metadata::putIfAbsent);
        return new InstanceBuilder()
                .api(ZOOKEEPER)
                .service(dubboService(path))
                .id(dubboId(url))
                .host(url.getHost())
                .port(url.getPort())
                .metadata(metadata);
    }

    private static Map<String, String> dubboParameters(String path) {
        String url = URLDecoder.decode(TreePaths.lastSegment(path), UTF_8);
        Map<String, String> parameters = new HashMap<>();
        for (String pair : url.substring(url.indexOf('?') + 1).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.putIfAbsent(parts[0], parts[parts.length - 1]);
        }
        return parameters;
    }

    private static String dubboService(String path) {
        Map<String, String> parameters = dubboParameters(path);
        String type = URLDecoder.decode(TreePaths.lastSegment(TreePaths.parent(TreePaths.parent(path))), UTF_8);
        return String.join(
                ":", PROVIDERS, type, parameters.getOrDefault("version", ""), parameters.getOrDefault("group", ""));
    }

    static boolean isDubboService(String name) {
        return name.startsWith(PROVIDERS + ":");
    }

    /** Old Dubbo clients leave an empty version or group out of the name. */
    private static String withoutEmptyParts(String dubboService) {
        return (dubboService + ":").replaceAll(":+", ":");
    }

    /**
     * Converts an instance to a node. The result is empty if the instance is unavailable, because the tree
     * cannot express health.
     */
    Optional<ServiceNode> toNode(Instance instance, NodeFormat format) {
        if (!instance.isAvailable()) {
            return Optional.empty();
        }
        boolean isDubbo = InstanceMapping.isDubboInterface(instance);
        return Optional.of(isDubbo ? forDubbo(instance) : forCurator(instance, format))
                .filter(serviceNode ->
                        TreePaths.isValid(serviceNode.path) && ZooKeeperLimits.allowsPath(serviceNode.path))
                .filter(serviceNode -> !Companion.isNamedIn(serviceNode.path))
                // Otherwise metadata could claim the version or group of a service that belongs to another user.
                .filter(serviceNode -> !isDubbo
                        || withoutEmptyParts(dubboService(serviceNode.path))
                                .equalsIgnoreCase(withoutEmptyParts(instance.service())));
    }

    private static ServiceNode forDubbo(Instance instance) {
        String type = instance.service().split(":", -1)[1];
        Map<String, String> parameters =
                new TreeMap<>(InstanceMapping.metadata(instance, ZOOKEEPER, ServiceWeights.UNSCALED));
        String url = parameters.remove("protocol") + "://" + instance.host() + ":" + instance.primaryPort() + "/"
                + requireNonNullElse(parameters.remove("path"), type);
        String query = parameters.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining("&"));
        return new ServiceNode(
                String.join(
                        "/",
                        DUBBO,
                        URLEncoder.encode(type, UTF_8),
                        PROVIDERS,
                        URLEncoder.encode(url + "?" + query, UTF_8)),
                () -> ByteString.EMPTY);
    }

    private ServiceNode forCurator(Instance instance, NodeFormat format) {
        // Eureka upper-cases service names, but clients do not look them up that way.
        String written = instance.service();
        String name = (written.equals(written.toUpperCase(Locale.ROOT))
                        ? instance.key().service()
                        : written)
                .replace("/", "%2F");
        String id = instance.id().replace("/", "%2F");
        return new ServiceNode(
                TreePaths.childPath(servicesPath, name) + "/" + id, () -> curatorData(instance, name, id, format));
    }

    /** The template from which Spring Cloud builds an instance's URI. Curator's scheme is https if there is a secure port. */
    private static ObjectNode uriSpec(String host, int securePort) {
        ObjectNode spec = Json.MAPPER.createObjectNode();
        ArrayNode parts = spec.putArray("parts");
        boolean needsBrackets = host.contains(":") && !host.startsWith("[");
        List<String> values = List.of(
                "scheme",
                needsBrackets ? "://[" : "://",
                "address",
                needsBrackets ? "]:" : ":",
                securePort == 0 ? "port" : "ssl-port");
        values.forEach(value -> parts.addObject().put("value", value).put("variable", !value.contains(":")));
        return spec;
    }

    private static ByteString curatorData(Instance instance, String name, String id, NodeFormat format) {
        int securePort = InstanceMapping.securePort(instance);
        String host = InstanceMapping.host(instance, securePort != 0);
        ObjectNode json =
                Json.MAPPER.createObjectNode().put("name", name).put("id", id).put("address", host);
        json.put("port", instance.port() == 0 ? null : instance.port())
                .put("sslPort", securePort == 0 ? null : securePort);
        json.putNull("payload")
                .put("registrationTimeUTC", instance.registeredMillis())
                .put("serviceType", "DYNAMIC")
                .set("uriSpec", uriSpec(host, securePort));
        Map<String, String> metadata = new TreeMap<>(InstanceMapping.metadata(instance, ZOOKEEPER, format.weights));
        boolean isDubbo = InstanceMapping.isDubboApplication(instance);
        if (isDubbo || (format.hasSpringPayload && !metadata.isEmpty())) {
            json.putObject("payload")
                    .put("@class", isDubbo ? SpringPayload.DUBBO_CLASS : SpringPayload.SPRING_CLASS)
                    .put("id", id)
                    .put("name", name)
                    .putPOJO("metadata", metadata);
        }
        return ByteString.copyFromUtf8(json.toString());
    }
}
