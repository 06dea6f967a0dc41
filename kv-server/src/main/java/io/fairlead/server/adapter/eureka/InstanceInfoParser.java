package io.fairlead.server.adapter.eureka;

import static io.fairlead.server.api.http.WebException.validated;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegistrationApi;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Parses the {@code InstanceInfo} document of a registration. It is lenient, because clients vary: numbers as strings
 * and strings as numbers, nulls, ports without {@code @enabled}, missing fields. Values that would prevent other
 * clients from reading the registry are rejected.
 */
final class InstanceInfoParser {
    static final String AMAZON = "Amazon";
    static final String MY_OWN = "MyOwn";

    static final List<String> DATA_CENTERS = List.of(MY_OWN, AMAZON, "Netflix");

    static final int DEFAULT_TTL_SECONDS = 90;
    static final int MAX_PORT = 65535;

    private final JsonNode json;
    private final Map<String, String> extras = new TreeMap<>();

    private InstanceInfoParser(JsonNode json) {
        this.json = json;
    }

    /**
     * Parses the instance that a client registers.
     *
     * @param app the application in the request's path
     * @param json the instance document
     * @throws WebException if the document is invalid
     */
    static Instance parse(String app, JsonNode json) {
        return validated(() -> new InstanceInfoParser(json).parse(app));
    }

    private Instance parse(String app) {
        String host = text(json, "hostName");
        String address = text(json, "ipAddr");
        String id = id(host);
        require(!id.isEmpty(), "Missing instanceId");
        require(!host.isEmpty(), "Missing hostname");
        require(!address.isEmpty(), "Missing ip address");
        String name = text(json, "app");
        require(!name.isEmpty(), "Missing appName");
        require(
                name.equalsIgnoreCase(app),
                "Mismatched appName, expecting " + app.toUpperCase(Locale.ROOT) + " but was " + name);
        parseDataCenter(json.path("dataCenterInfo"));

        putExtra(EurekaMetadata.HOST_NAME, host.equals(address) ? "" : host);
        EurekaMetadata.STRING_FIELDS.forEach(url -> putExtra(url, text(json, url)));
        List.of(EurekaMetadata.VIP, EurekaMetadata.SECURE_VIP, EurekaMetadata.ASG)
                .forEach(each -> putExtra(each, text(json, each)));
        String sid = text(json, EurekaMetadata.SID);
        putExtra(EurekaMetadata.SID, sid.equals("na") || sid.equals("unknown") ? "" : sid);
        putNumericExtra(EurekaMetadata.COUNTRY, json, 1, Integer.MAX_VALUE);
        putNumericExtra(EurekaMetadata.DIRTY_TIMESTAMP, json, 0, Long.MAX_VALUE);
        JsonNode lease = json.path("leaseInfo");
        putNumericExtra(EurekaMetadata.RENEWAL_INTERVAL, lease, 30, Integer.MAX_VALUE);
        putExtra(EurekaMetadata.COORDINATING, isTrue(json.path(EurekaMetadata.COORDINATING)) ? "true" : "");

        Map<String, String> metadata = metadata(json.path("metadata"));
        long ttlSeconds = number(lease, "durationInSecs", Integer.MAX_VALUE).orElse(0L);
        String zone = extras.getOrDefault(
                EurekaMetadata.key(EurekaMetadata.AMAZON_METADATA_PREFIX + "availability-zone"), "");
        if (extras.isEmpty()) {
            putExtra(EurekaMetadata.DATA_CENTER, MY_OWN); // Any attribute shows that it has registered through Eureka.
        }
        return new InstanceBuilder()
                .api(RegistrationApi.EUREKA)
                .service(name)
                .id(id)
                .host(address)
                .port(port("port", 7001, true))
                .securePort(port("securePort", 7002, false))
                .status(status("status").orElse(InstanceStatus.UP))
                .override(status("overriddenStatus")
                        .or(() -> status("overriddenstatus"))
                        .filter(status -> status != InstanceStatus.UNKNOWN)
                        .orElse(null))
                .zone(metadata.getOrDefault(InstanceMapping.ZONE, zone))
                .metadata(metadata)
                .ttlSeconds(ttlSeconds <= 0 ? DEFAULT_TTL_SECONDS : ttlSeconds)
                .extras(extras)
                .build();
    }

    /** The instance ID, which defaults to the Amazon instance ID and then to the host name. */
    private String id(String host) {
        String id = text(json, "instanceId");
        String amazon = text(json.path("dataCenterInfo").path("metadata"), "instance-id");
        return Stream.of(id, amazon)
                .filter(given -> !given.isEmpty())
                .findFirst()
                .orElse(host);
    }

    private void parseDataCenter(JsonNode dataCenter) {
        require(dataCenter.isObject(), "Missing dataCenterInfo");
        String name = text(dataCenter, "name");
        require(!name.isEmpty(), "Missing dataCenterInfo Name");
        String known = DATA_CENTERS.stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the name in dataCenterInfo must be one of " + DATA_CENTERS + ", not '" + name + "'"));
        putExtra(EurekaMetadata.DATA_CENTER, known.equals(MY_OWN) ? "" : known);
        if (known.equals(AMAZON)) {
            metadata(dataCenter.path("metadata"))
                    .forEach((key, value) -> putExtra(EurekaMetadata.AMAZON_METADATA_PREFIX + key, value));
        }
    }

    private static Map<String, String> metadata(JsonNode entries) {
        Map<String, String> metadata = new TreeMap<>();
        entries.properties().forEach(entry -> {
            JsonNode value = entry.getValue();
            if (!entry.getKey().equals(InstanceInfoJson.CLASS_FIELD) && !value.isNull()) {
                metadata.put(entry.getKey(), value.isValueNode() ? value.asText() : value.toString());
            }
        });
        return metadata;
    }

    /** Returns 0 for a disabled port, and stores its number as an extra so that it can be returned unchanged. */
    private int port(String name, int defaultValue, boolean isEnabledByDefault) {
        JsonNode port = json.path(name);
        boolean hasEnabledFlag = port.has("@enabled");
        boolean isPresent = !port.isMissingNode() && !port.isNull();
        long number = (port.isObject() ? number(port, "$", MAX_PORT) : number(json, name, MAX_PORT))
                .orElse((long) defaultValue);
        boolean isEnabled = hasEnabledFlag ? isTrue(port.path("@enabled")) : isEnabledByDefault || isPresent;
        if (!isEnabled && number != defaultValue) {
            putExtra(name, Long.toString(number));
        }
        return isEnabled ? (int) number : 0;
    }

    private Optional<InstanceStatus> status(String name) {
        String text = text(json, name);
        return text.isEmpty() ? Optional.empty() : Optional.of(InstanceStatus.of(text));
    }

    private void putExtra(String name, String value) {
        if (!value.isEmpty()) {
            extras.put(EurekaMetadata.key(name), value);
        }
    }

    private void putNumericExtra(String name, JsonNode from, long defaultValue, long max) {
        number(from, name, max)
                .filter(value -> value > 0 && value != defaultValue)
                .ifPresent(value -> putExtra(name, "" + value));
    }

    private static boolean isTrue(JsonNode value) {
        return value.asText().strip().equalsIgnoreCase("true");
    }

    private static String text(JsonNode from, String name) {
        JsonNode value = from.path(name);
        return value.isNull() ? "" : value.asText().strip();
    }

    private static Optional<Long> number(JsonNode from, String name, long max) {
        String text = text(from, name);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            long value = Long.parseLong(text);
            if (value <= max) {
                return Optional.of(value);
            }
        } catch (NumberFormatException e) {
            // The message is the same.
        }
        String what = name.equals("$") ? "a port" : name;
        throw new IllegalArgumentException(what + " must be an integer of at most " + max + ", not '" + text + "'");
    }

    private static void require(boolean isPresent, String message) {
        if (!isPresent) {
            throw new IllegalArgumentException(message);
        }
    }
}
