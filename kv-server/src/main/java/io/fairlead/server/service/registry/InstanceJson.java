package io.fairlead.server.service.registry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored format of instances, including the forms of earlier releases and of feature level 1. It is JSON, so that
 * any etcd client can read and write instances.
 */
public final class InstanceJson {
    /** The fields of a record that only the server sets when an operator overrides something. */
    public static final List<String> OVERRIDE_FIELDS = List.of("overrides", "reported");

    /** As in {@link Json}, whose mapper is slow to load and is not needed for the usual records. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /**
     * Names the {@link RegistrationApi} if the other extras imply another one. It is an extra instead of a field, so that
     * members of earlier releases keep it when they change the record.
     */
    private static final String API_EXTRA = "registry.protocol";

    /** If a record has extras of several APIs, it implies the first of these. */
    private static final List<RegistrationApi> APIS =
            List.of(RegistrationApi.ZOOKEEPER, RegistrationApi.NACOS, RegistrationApi.CONSUL, RegistrationApi.EUREKA);

    private static final List<String> API_PREFIXES =
            APIS.stream().map(api -> api.text() + ".").toList();

    private interface Output {
        void writeTo(InstanceJsonWriter writer) throws IOException;
    }

    private interface Source {
        JsonParser open() throws IOException;
    }

    private interface Input<T> {
        T readFrom(InstanceJsonReader reader) throws IOException;
    }

    private InstanceJson() {}

    /** The stored form of an instance. */
    public static ByteString write(Instance instance) {
        return bytes(writer -> writer.write(instance));
    }

    static ByteString write(Overrides overrides) {
        return bytes(writer -> writer.write(overrides));
    }

    /** Writes the format of feature level 1: the values that clients see, without the separate override fields, and no list of checks. */
    static ByteString writeMerged(Instance instance) {
        ObjectNode json = toTree(
                instance.node() == null
                        ? instance
                        : instance.toBuilder().node(null).build());
        LegacyChecks.rewrite(instance, json);
        return writeValue(json.remove(OVERRIDE_FIELDS));
    }

    /** Writes a tree, or a plain value that is stored next to an instance. */
    static ByteString writeValue(Object value) {
        return bytes(writer -> Json.MAPPER.writeValue(writer.out(), value));
    }

    private static ObjectNode toTree(Instance instance) {
        return tree(writer -> writer.write(instance));
    }

    /** The value of the field {@code check}. */
    static ObjectNode toTree(HealthCheck shortForm) {
        return tree(writer -> writer.write(shortForm));
    }

    private static ByteString bytes(Output output) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(0); // The generator buffers a usual record whole.
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            output.writeTo(new InstanceJsonWriter(out));
        } catch (IOException e) {
            throw new IllegalStateException("cannot serialize the instance", e);
        }
        return UnsafeByteOperations.unsafeWrap(bytes.toByteArray());
    }

    private static ObjectNode tree(Output output) {
        try (TokenBuffer tokens = new TokenBuffer(Json.MAPPER, false)) {
            output.writeTo(new InstanceJsonWriter(tokens));
            return Json.MAPPER.readTree(tokens.asParser());
        } catch (IOException e) {
            throw new IllegalStateException("cannot serialize the instance", e);
        }
    }

    /**
     * Parses an instance.
     *
     * @throws IllegalArgumentException if the JSON is not a valid instance; the message gives the location and cause
     */
    public static Instance read(byte[] json) {
        return parse(() -> FACTORY.createParser(json), "the instance", InstanceJsonReader::readInstance);
    }

    /** Like {@link #read(byte[])}. A record as the server writes it is not copied to detect its encoding. */
    static Instance read(ByteString json) {
        return json.size() > 1 && json.byteAt(0) == '{' && json.byteAt(1) == '"'
                ? parse(
                        () -> FACTORY.createParser(json.toStringUtf8()),
                        "the instance",
                        InstanceJsonReader::readInstance)
                : read(json.toByteArray());
    }

    /** Like {@link #read(byte[])}, for JSON that has already been parsed. */
    public static Instance read(ObjectNode json) {
        return parse(json::traverse, "the instance", InstanceJsonReader::readInstance);
    }

    /** Reads retained overrides; none if the value is something else. */
    static Overrides readOverrides(KeyValue record) {
        Overrides overrides = MalformedRecords.parseOrSkip("set of overrides", record, InstanceJson::parseOverrides);
        return Objects.requireNonNullElse(overrides, Overrides.NONE);
    }

    private static Overrides parseOverrides(KeyValue record) {
        Overrides overrides = parse(
                () -> FACTORY.createParser(record.getValue().toByteArray()),
                "the overrides",
                InstanceJsonReader::readOverrides);
        Instance.checkWeight(Objects.requireNonNullElse(overrides.weight(), 1.0));
        return overrides;
    }

    private static <T> T parse(Source json, String what, Input<T> input) {
        try (JsonParser parser = json.open()) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException(what + " must be a JSON object");
            }
            T value = input.readFrom(new InstanceJsonReader(parser));
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("invalid JSON: there is text after " + what);
            }
            return value;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("invalid JSON: " + describeError(e), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** The API that a stored record names or implies. */
    static RegistrationApi apiOf(Map<String, String> storedExtras, @Nullable NodeLink node) {
        PackedMap extras = PackedMap.of(storedExtras);
        if (extras.hasNameStartingWith(API_EXTRA)) {
            for (RegistrationApi api : RegistrationApi.values()) {
                if (api.text().equals(extras.get(API_EXTRA))) {
                    return api;
                }
            }
        }
        for (int i = 0; i < APIS.size(); i++) {
            if (extras.hasNameStartingWith(API_PREFIXES.get(i))) {
                return APIS.get(i);
            }
        }
        return node == null ? RegistrationApi.HTTP : RegistrationApi.CONSUL;
    }

    static Map<String, String> extrasWithApi(Instance instance) {
        if (apiOf(instance.extras(), instance.node()) == instance.reported().api()) {
            return instance.extras();
        }
        Map<String, String> extras = new TreeMap<>(instance.extras());
        extras.put(API_EXTRA, instance.protocol());
        return extras;
    }

    static Map<String, String> withoutApi(Map<String, String> storedExtras) {
        if (!PackedMap.of(storedExtras).hasNameStartingWith(API_EXTRA)) {
            return storedExtras;
        }
        Map<String, String> extras = new TreeMap<>(storedExtras);
        extras.remove(API_EXTRA);
        return extras;
    }

    /** Describes a parse error with its location. Errors about limits, and those in a tree, have no location. */
    public static String describeError(JsonProcessingException e) {
        @Nullable JsonLocation at = e.getLocation();
        return at == null || at.getLineNr() < 0
                ? e.getOriginalMessage()
                : e.getOriginalMessage() + ", line " + at.getLineNr() + ", column " + at.getColumnNr();
    }
}
