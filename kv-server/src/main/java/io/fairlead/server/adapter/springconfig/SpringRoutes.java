package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.adapter.springconfig.SpringQuery.Form;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.secrets.KeyFile;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Spring Cloud Config routes: {@code /spring/orders/prod} returns the property sources, {@code /spring/orders-prod.yml}
 * one merged file, and {@code /spring/orders/prod/main/nginx.conf} a plain file. A label selects the namespace; it
 * precedes the name of a merged file, and follows the profiles otherwise.
 */
final class SpringRoutes {
    private static final String ROOT = "/spring";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String BINARY = "application/octet-stream";
    private static final Pattern EXTENSION = Pattern.compile("\\.(yml|yaml|properties|json)$");

    private final Replica replica;
    private final MemoryBudget memory;
    private final SpringReader reader;

    SpringRoutes(ConfigCenter center, Replica replica, KeyFile keyFile) {
        this.replica = replica;
        this.memory = replica.memory();
        this.reader = new SpringReader(center, replica, keyFile);
    }

    void addTo(WebRoutes routes) {
        routes.claimWithErrors(ROOT, SpringRoutes::unsupported);
        for (String path :
                List.of("/{application}/{profiles}", "/{application}/{profiles}/{label}", "/{file}", "/{resource*}")) {
            routes.add("GET", ROOT + path, ConfigErrors.withErrorMapping(this::get));
        }
    }

    /** Has the fields of Spring Boot's error responses. */
    private static WebResponse unsupported(int status, String message) {
        return WebResponse.json(
                status,
                Json.MAPPER
                                .createObjectNode()
                                .put("status", status)
                                .put("error", status == 404 ? "Not Found" : "Method Not Allowed")
                                .put("message", message)
                        + "\n");
    }

    private CompletionStage<WebResponse> get(WebRequest request) {
        Map<String, String> path = request.parameters();
        if (path.containsKey("resource")) {
            String[] parts = request.parameter("resource").split("/", 4);
            if (parts.length < 4 || List.of(parts).contains("")) {
                throw notFound();
            }
            return getPlainFile(request, SpringEnvironment.parse(parts[0], parts[1]), parts[2], parts[3]);
        }
        if (path.containsKey("file")) {
            return getMergedFile(request, null, request.parameter("file"));
        }
        String application = request.parameter("application");
        String profiles = request.parameter("profiles");
        String label = path.get("label");
        if (label == null && EXTENSION.matcher(profiles).find()) {
            return getMergedFile(request, application, profiles);
        }
        return label != null && request.query().get("useDefaultLabel") != null
                ? getPlainFile(request, SpringEnvironment.parse(application, profiles), null, label)
                : getEnvironment(request, application, profiles, label);
    }

    private static WebException notFound() {
        return new WebException(
                404,
                "path not found: use " + ROOT + "/APPLICATION/PROFILE, " + ROOT + "/APPLICATION/PROFILE/LABEL/FILE or "
                        + ROOT + "/APPLICATION-PROFILE.yml, .properties or .json");
    }

    private CompletionStage<WebResponse> getEnvironment(
            WebRequest request, String application, String profiles, @Nullable String label) {
        SpringEnvironment environment = SpringEnvironment.parse(application, profiles);
        return read(request, environment, label, Form.SOURCES, "", false).thenApply(sources -> {
            Map<String, @Nullable Object> head = new LinkedHashMap<>();
            head.put("name", SpringEnvironment.unescape(application));
            head.put("profiles", List.of(profiles)); // Config Server does not split them either.
            head.put("label", label == null ? null : SpringEnvironment.unescape(label));
            head.put("version", String.valueOf(sources.revision()));
            head.put("state", null);
            return WebResponse.of(200, WebResponse.JSON, withSources(head, sources.body()));
        });
    }

    /** Adds the shared part to the fields that differ between requests. */
    private HttpBody withSources(Map<String, @Nullable Object> head, HttpBody sources) {
        byte[] fields = ConfigFileRenderer.toJson(head, memory).plain();
        try (ResponseBuffer body = new ResponseBuffer(memory)) {
            body.write(fields, 0, fields.length - 1);
            body.writeBytes(",\"propertySources\":".getBytes(StandardCharsets.UTF_8));
            body.writeBytes(sources.plain());
            body.write('}');
            return HttpBody.of(body.toByteArray());
        }
    }

    /** The profiles follow the last hyphen. */
    private CompletionStage<WebResponse> getMergedFile(WebRequest request, @Nullable String label, String file) {
        Matcher extension = EXTENSION.matcher(file);
        int hyphen = file.lastIndexOf('-');
        if (!extension.find() || hyphen < 1 || hyphen + 1 == extension.start()) {
            throw notFound();
        }
        SpringEnvironment environment =
                SpringEnvironment.parse(file.substring(0, hyphen), file.substring(hyphen + 1, extension.start()));
        String type = extension.group(1);
        return read(request, environment, label, Form.MERGED_FILE, type, resolvesPlaceholders(request))
                .thenApply(result -> WebResponse.of(200, type.equals("json") ? WebResponse.JSON : TEXT, result.body()));
    }

    private CompletionStage<WebResponse> getPlainFile(
            WebRequest request, SpringEnvironment environment, @Nullable String label, String name) {
        boolean isBinary = request.headers().find("accept").orElse("").startsWith(BINARY);
        return read(request, environment, label, Form.PLAIN_FILE, name, resolvesPlaceholders(request) && !isBinary)
                .thenApply(result -> WebResponse.of(200, isBinary ? BINARY : TEXT, result.body()));
    }

    private static boolean resolvesPlaceholders(WebRequest request) {
        String value = request.query().find("resolvePlaceholders").orElse("true");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "on", "yes", "1" -> true;
            case "false", "off", "no", "0" -> false;
            default -> throw new WebException(400, "resolvePlaceholders must be true or false, not '" + value + "'");
        };
    }

    private CompletionStage<SpringReader.Result> read(
            WebRequest request,
            SpringEnvironment environment,
            @Nullable String label,
            Form form,
            String detail,
            boolean resolvesPlaceholders) {
        return Labels.namespaces(replica, request.caller(), label == null ? null : SpringEnvironment.unescape(label))
                .thenCompose(namespaces -> reader.read(
                        request.caller(),
                        new ConfigRequest(request).client(),
                        new SpringQuery(environment, namespaces, form, detail, resolvesPlaceholders),
                        request.warnings()));
    }
}
