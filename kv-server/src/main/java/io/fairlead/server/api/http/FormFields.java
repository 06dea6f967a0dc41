package io.fairlead.server.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The query parameters and form fields of a request, combined as in the Servlet API. */
public final class FormFields implements RequestFields {
    private static final int MAX_FIELDS = 1000;
    private static final Pattern BOUNDARY = Pattern.compile("boundary=\"?([^\";]{1,70})");
    private static final Pattern CHARSET = Pattern.compile("(?i)charset=\"?([\\w-]{1,40})");
    private static final Pattern NAME = Pattern.compile("[; ]name=\"([^\"]*)\"");

    private final List<Map.Entry<String, String>> fields;
    private byte[] file = {};

    /**
     * Parses the fields of a request.
     *
     * @throws WebException if the form body is malformed
     */
    public FormFields(WebRequest request) {
        fields = new ArrayList<>(request.query().all());
        String type = request.headers().find("content-type").orElse("x-www-form-urlencoded");
        byte[] body = request.body().plain();
        Matcher boundary = BOUNDARY.matcher(type);
        if (boundary.find()) {
            parseMultipart(
                    new String(body, StandardCharsets.ISO_8859_1), "--" + boundary.group(1), charsetIn(type, UTF_8));
        } else if (type.toLowerCase(Locale.ROOT).contains("x-www-form-urlencoded")) {
            fields.addAll(UrlEncoding.parse(body, charsetIn(type, UTF_8), "form", true));
        }
    }

    private static Charset charsetIn(String headers, Charset fallback) {
        Matcher named = CHARSET.matcher(headers);
        try {
            return named.find() ? Charset.forName(named.group(1)) : fallback;
        } catch (IllegalArgumentException e) {
            throw new WebException(400, "invalid form encoding: unknown charset '" + named.group(1) + "'");
        }
    }

    static void checkCount(int count) {
        if (count > MAX_FIELDS) {
            throw new WebException(
                    400, "the request has more than " + MAX_FIELDS + " fields; write a literal & as %26");
        }
    }

    private void parseMultipart(String body, String boundary, Charset charset) {
        // There is also a piece before the first part and one after the last.
        String[] parts = ("\r\n" + body).split(Pattern.quote("\r\n" + boundary), MAX_FIELDS + 3);
        checkCount(parts.length - 2);
        for (String part : parts) {
            String[] halves = part.split("\r\n\r\n", 2);
            Matcher name = NAME.matcher(halves[0]);
            if (halves.length == 2 && name.find()) {
                byte[] content = halves[1].getBytes(StandardCharsets.ISO_8859_1);
                if (halves[0].contains("filename=")) {
                    file = content;
                } else {
                    fields.add(UrlEncoding.field(
                            name.group(1), ByteBuffer.wrap(content), charsetIn(halves[0], charset), "form"));
                }
            }
        }
    }

    @Override
    public @Nullable String get(String name) {
        return fields.stream()
                .filter(field -> field.getKey().equals(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    @Override
    public List<Map.Entry<String, String>> all() {
        return fields;
    }

    /** Returns the uploaded file, or an empty array. */
    public byte[] file() {
        return file;
    }
}
