package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.limits.WorkerPools;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Parses the parameters that several of the naming routes have. */
final class NamingParams {
    private static final int MAX_PATTERN_LENGTH = 200;

    private NamingParams() {}

    /** The first of these parameters that is present, in one of the spellings that Nacos accepts for a boolean. */
    static Optional<Boolean> flag(NacosHttpRequest request, String... names) {
        String text = request.param(names);
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "" -> Optional.empty();
            case "true", "on", "yes", "y", "t", "1" -> Optional.of(true);
            case "false", "off", "no", "n", "f", "0" -> Optional.of(false);
            default -> throw new WebException(400, "Param '" + names[0] + "' must be true or false, not " + text);
        };
    }

    static boolean requiredFlag(NacosHttpRequest request, String name) {
        request.requiredParam(name);
        return flag(request, name).orElseThrow();
    }

    /** The parameter {@code metadata}. Parsing it may be slow, see {@link WorkerPools#parse}. */
    static Map<String, String> metadata(NacosHttpRequest request) {
        try {
            return NacosInstanceMapper.textFields(request.objectParam("metadata"));
        } catch (WebException e) {
            throw NacosError.INSTANCE_METADATA_ERROR.failure("metadata format incorrect: " + e.getMessage());
        }
    }

    /** Refuses any selector that would filter. Nacos decodes the parameter twice. */
    static void checkNoSelector(NacosHttpRequest request) {
        String text = request.param("selector");
        if (text.isEmpty() || text.equals("null")) {
            return;
        }
        String type;
        try {
            type = RequestJson.parse(URLDecoder.decode(text, UTF_8).getBytes(UTF_8))
                    .path("type")
                    .asText("");
        } catch (IOException | IllegalArgumentException e) {
            throw NacosError.SELECTOR_ERROR.failure("Param 'selector' is not valid JSON");
        }
        if (!type.equals("none")) {
            throw NacosError.SELECTOR_ERROR.failure(
                    "not match any type of selector! The type '" + type + "' is not supported; only 'none' is");
        }
    }

    /** A regular expression that a name must contain. The syntax that could make it costly to compile is refused. */
    static Predicate<String> pattern(NacosHttpRequest request, String name) {
        String text = request.param(name);
        if (text.isEmpty()) {
            return any -> true;
        }
        if (text.length() > MAX_PATTERN_LENGTH || text.contains("{") || text.contains("(?")) {
            throw new WebException(
                    400,
                    "Param '" + name + "' must have at most " + MAX_PATTERN_LENGTH
                            + " characters; '{' and '(?' are not supported");
        }
        try {
            // Nacos puts ".*" before the text, which makes a leading "+" or "?" valid and redundant.
            Pattern pattern = Pattern.compile(text.replaceFirst("^[*+?]", ""));
            return one -> pattern.matcher(one).find();
        } catch (PatternSyntaxException e) {
            throw new WebException(400, "Param '" + name + "' is not a valid regular expression: " + e.getMessage());
        }
    }

    /** One page of a list, with its total size. Version 3 has the same field names for all lists. */
    static <T> ObjectNode page(NacosHttpRequest request, String field, Collection<T> all, Function<T, Object> view) {
        return request.version() == 3
                ? request.pageJson(all, view)
                : NacosHttpApi.object()
                        .put("count", all.size())
                        .putPOJO(field, JsonStream.lazy(request.page(all), view));
    }
}
