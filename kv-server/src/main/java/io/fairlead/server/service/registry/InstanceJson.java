package io.fairlead.server.service.registry;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serializes instances for the store. The format is JSON, so that any etcd client can read them. */
public final class InstanceJson {
    /** The fields of a record that only the server sets when an operator overrides something. */
    public static final List<String> OVERRIDE_FIELDS = List.of("overrides", "reported");

    private InstanceJson() {}

    /** Writes the format of feature level 1: the values that clients see, without the separate override fields, and no list of checks. */
    static ByteString writeMerged(Instance instance) {
        ObjectNode json = Json.MAPPER.valueToTree(instance);
        LegacyChecks.rewrite(instance, json);
        return write(json.remove(OVERRIDE_FIELDS).without("node"));
    }

    /** Reads retained overrides; none if the value is something else. */
    static Overrides readOverrides(KeyValue record) {
        Overrides overrides = MalformedRecords.parseOrSkip("set of overrides", record, InstanceJson::parseOverrides);
        return Objects.requireNonNullElse(overrides, Overrides.NONE);
    }

    private static Overrides parseOverrides(KeyValue record) {
        try {
            Overrides overrides = Objects.requireNonNullElse(
                    Json.MAPPER.readValue(record.getValue().newInput(), Overrides.class), Overrides.NONE);
            Instance.checkWeight(Objects.requireNonNullElse(overrides.weight(), 1.0));
            return overrides;
        } catch (IOException e) {
            throw new IllegalArgumentException("the value is not a JSON object with valid overrides", e);
        }
    }

    static ByteString write(Object value) {
        try {
            return ByteString.copyFrom(Json.MAPPER.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the instance", e);
        }
    }

    /**
     * Parses an instance.
     *
     * @throws IllegalArgumentException if the JSON is not a valid instance; the message gives the location and cause
     */
    public static Instance read(byte[] json) {
        Instance common = CompactInstanceParser.parse(json);
        return common == null ? bind(json) : common;
    }

    /** Parses an instance of any form. */
    static Instance bind(byte[] json) {
        try {
            @Nullable Instance instance = Json.MAPPER.readValue(json, Instance.class);
            if (instance == null) {
                throw new IllegalArgumentException("the instance must be a JSON object, not null");
            }
            return instance;
        } catch (JsonMappingException e) {
            throw new IllegalArgumentException(describeError(e), e);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("invalid JSON: " + describeError(e), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Describes a parse error with its location. Errors about nesting or length limits have no location. */
    public static String describeError(JsonProcessingException e) {
        @Nullable JsonLocation at = e.getLocation();
        return at == null
                ? e.getOriginalMessage()
                : e.getOriginalMessage() + ", line " + at.getLineNr() + ", column " + at.getColumnNr();
    }

    private static String describeError(JsonMappingException e) {
        if (e.getCause() instanceof IllegalArgumentException known) {
            return String.valueOf(known.getMessage());
        }
        String field = e.getPath().stream()
                .map(part -> String.valueOf(part.getFieldName()))
                .collect(Collectors.joining("."));
        return e instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null
                ? "'" + field + "' must be " + describeType(mismatch.getTargetType())
                : e.getOriginalMessage() + " (at " + field + ")";
    }

    private static String describeType(Class<?> type) {
        if (type.isEnum()) {
            return "one of " + Arrays.toString(type.getEnumConstants());
        }
        if (type == boolean.class) {
            return "true or false";
        }
        return type == String.class ? "a string" : type.isPrimitive() ? "a number" : "an object";
    }
}
