package io.fairlead.server.common;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;

/** The server's JSON setup. Loading this class costs about 10% of the startup time, so no static initializer should use it. */
public final class Json {
    /** The shared mapper. Text after the value is an error, enums are read in any case, and null is the same as absent. */
    public static final ObjectMapper MAPPER = builder()
            .defaultSetterInfo(JsonSetter.Value.forValueNulls(Nulls.SKIP))
            .build();

    /** Reads trees like {@link #MAPPER}, without looking up their type and deserializer each time. */
    public static final ObjectReader TREES = MAPPER.readerFor(JsonNode.class);

    private Json() {}

    /** The common settings, for a mapper whose format needs further ones. */
    public static JsonMapper.Builder builder() {
        // Jackson would keep thousands of field names between parses, and clients choose them and their length.
        return JsonMapper.builder(JsonFactory.builder()
                        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                        .build())
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }
}
