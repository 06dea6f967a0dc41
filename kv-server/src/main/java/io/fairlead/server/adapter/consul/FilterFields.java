package io.fairlead.server.adapter.consul;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields that a filter may select in the entries of one route, as Consul's API documentation lists them. Immutable. */
final class FilterFields {
    /** The type of a field. */
    enum FieldType {
        TEXT,
        NUMBER,
        BOOLEAN,
        /** A list of strings. */
        LIST,
        /** Has keys that the client chose. */
        MAP,
        /** An object, or a list of objects. */
        OBJECT,
        /** A part of the service mesh, in which any selector is accepted. */
        MESH
    }

    private static final String ANY_KEY = "*";

    private static final FilterFields TEXT = new FilterFields(FieldType.TEXT, Map.of());
    private static final FilterFields NUMBER = new FilterFields(FieldType.NUMBER, Map.of());
    private static final FilterFields BOOLEAN = new FilterFields(FieldType.BOOLEAN, Map.of());
    private static final FilterFields LIST = new FilterFields(FieldType.LIST, Map.of());
    private static final FilterFields MESH = new FilterFields(FieldType.MESH, Map.of());
    private static final FilterFields TEXTS = new FilterFields(FieldType.MAP, Map.of(ANY_KEY, TEXT));
    private static final FilterFields ADDRESSES =
            new FilterFields(FieldType.MAP, Map.of(ANY_KEY, object("Address").with(NUMBER, "Port")));
    private static final FilterFields WEIGHTS = object("").with(NUMBER, "Passing Warning");
    private static final FilterFields CONNECT = object("").with(BOOLEAN, "Native");
    private static final FilterFields LOCALITY = object("Region Zone");

    private static final FilterFields NODE = object("ID Node Address Datacenter Partition PeerName")
            .with(TEXTS, "TaggedAddresses Meta")
            .with(LOCALITY, "Locality");

    private static final FilterFields SERVICE = object(
                    "ID Service Kind Address SocketPath Datacenter Namespace Partition PeerName")
            .with(LIST, "Tags")
            .with(TEXTS, "Meta")
            .with(NUMBER, "Port")
            .with(BOOLEAN, "EnableTagOverride")
            .with(ADDRESSES, "TaggedAddresses")
            .with(WEIGHTS, "Weights")
            .with(LOCALITY, "Locality")
            .with(CONNECT, "Connect")
            .with(MESH, "Proxy");

    private static final FilterFields CHECK = object(
                    "Node CheckID Name Status Notes Output ServiceID ServiceName Type Interval Timeout Namespace Partition PeerName")
            .with(NUMBER, "ExposedPort")
            .with(LIST, "ServiceTags");

    private static final FilterFields CATALOG_ENTRY = object(
                    "ID Node Address Datacenter ServiceID ServiceName ServiceKind ServiceAddress ServiceSocketPath Namespace Partition PeerName")
            .with(TEXTS, "TaggedAddresses NodeMeta ServiceMeta")
            .with(LIST, "ServiceTags")
            .with(NUMBER, "ServicePort")
            .with(BOOLEAN, "ServiceEnableTagOverride")
            .with(ADDRESSES, "ServiceTaggedAddresses")
            .with(WEIGHTS, "ServiceWeights")
            .with(LOCALITY, "ServiceLocality")
            .with(CONNECT, "ServiceConnect")
            .with(MESH, "ServiceProxy");

    private static final FilterFields HEALTH_ENTRY =
            object("").with(NODE, "Node").with(SERVICE, "Service").with(CHECK, "Checks");

    private static final FilterFields MEMBER =
            object("Name Addr").with(NUMBER, "Port Status").with(TEXTS, "Tags");

    /** By the start of a route's path. The first that matches applies. */
    private static final List<Map.Entry<String, FilterFields>> ROUTES = List.of(
            Map.entry("/catalog/nodes", NODE),
            Map.entry("/catalog/node", SERVICE),
            Map.entry("/catalog/", CATALOG_ENTRY),
            Map.entry("/health/service/", HEALTH_ENTRY),
            Map.entry("/health/connect/", HEALTH_ENTRY),
            Map.entry("/health/", CHECK),
            Map.entry("/agent/checks", CHECK),
            Map.entry("/agent/members", MEMBER),
            Map.entry("/agent/", SERVICE));

    private final FieldType type;
    private final Map<String, FilterFields> fields;

    private FilterFields(FieldType type, Map<String, FilterFields> fields) {
        this.type = type;
        this.fields = fields;
    }

    private static FilterFields object(String textFields) {
        return new FilterFields(FieldType.OBJECT, Map.of()).with(TEXT, textFields);
    }

    private FilterFields with(FilterFields field, String names) {
        Map<String, FilterFields> more = new HashMap<>(fields);
        for (String name : names.split(" ", -1)) {
            more.put(name, field);
        }
        more.remove("");
        return new FilterFields(type, Map.copyOf(more));
    }

    /** The fields of the entries at a request's path. */
    static FilterFields ofPath(String path) {
        return ROUTES.stream()
                .filter(route -> path.startsWith(ConsulRoutes.ROOT + route.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("this route has no filter"));
    }

    FieldType type() {
        return type;
    }

    /** A field of this one; null if there is none. */
    @Nullable FilterFields get(String name) {
        return type == FieldType.MESH ? this : fields.get(type == FieldType.MAP ? ANY_KEY : name);
    }
}
