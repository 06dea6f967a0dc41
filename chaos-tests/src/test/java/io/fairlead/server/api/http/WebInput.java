package io.fairlead.server.api.http;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.replica.Caller;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Fuzz targets for HTTP forms, and helpers for the fuzz targets of protocol adapters. */
public final class WebInput {
    private WebInput() {}

    /** A set of headers or query parameters that contains a single field. */
    public record Field(String name, String value) implements RequestFields {
        @Override
        public @Nullable String get(String requested) {
            return requested.equals(name) ? value : null;
        }

        @Override
        public List<Map.Entry<String, String>> all() {
            return List.of(Map.entry(name, value));
        }
    }

    /** Parses a request body of the given content type as a form. */
    public static FormFields parseForm(String type, byte[] body) {
        return new FormFields(new WebRequest(
                "POST",
                "/",
                Map.of(),
                new Field("", ""),
                new Field("content-type", type),
                HttpBody.of(body),
                Caller.SERVER));
    }

    /** Adapts a parser that has no matching encoder, so that the round-trip check is skipped. */
    public static Decoder.DecodeFunction withoutRoundTripCheck(Function<byte[], ?> read) {
        return input -> {
            var unused = read.apply(input);
            return null;
        };
    }

    /** Returns fuzz targets for URL-encoded and multipart forms. */
    public static List<Decoder> decoders() {
        return List.of(
                Decoder.withTextSamples(
                        "web: forms",
                        WebException.class,
                        withoutRoundTripCheck(input -> parseForm("application/x-www-form-urlencoded", input)),
                        "a=1&b=%E5%90%8D+x&c&"),
                Decoder.withTextSamples(
                        "web: uploads",
                        WebException.class,
                        withoutRoundTripCheck(input -> parseForm("multipart/form-data; boundary=b", input)),
                        "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\nx\r\n--b--\r\n"));
    }
}
