package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.adapter.shared.SharedBodies;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigClient;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Spring Cloud Config routes: {@code /spring/orders/prod} returns the property sources, and
 * {@code /spring/orders-prod.yml} one merged file. A label selects the namespace; it follows the profiles in the first
 * form and precedes the file name in the second.
 */
public final class SpringRoutes {
    private static final String ROOT = "/spring";
    private static final Pattern FILE =
            Pattern.compile("(?<application>.+)-(?<profiles>[^-]+)\\.(?<type>yml|yaml|properties|json)");

    /** The format of the property sources in an environment; the other formats are file extensions. */
    private static final String SOURCES = "sources";

    private final ConfigCenter center;
    private final MemoryBudget memory;
    private final SharedBodies bodies;

    private record SelectedVersion(DocumentId id, DocumentVersion version) {
        /** Aliases can make a short document costly. */
        long cost() {
            return version.heapBytes() + (version.content().indexOf('&') < 0 ? 0 : CostlyWork.SMALL_INPUT_BYTES);
        }
    }

    /** Creates the routes for {@code center}. */
    public SpringRoutes(ConfigCenter center, MemoryBudget memory) {
        this.center = center;
        this.memory = memory;
        this.bodies = new SharedBodies(memory);
    }

    /** Adds the routes. */
    public void addTo(WebRoutes routes) {
        routes.add("GET", ROOT + "/{application}/{profiles}", ConfigErrors.withErrorMapping(this::getEnvironmentOrFile))
                .add(
                        "GET",
                        ROOT + "/{application}/{profiles}/{label}",
                        ConfigErrors.withErrorMapping(this::getEnvironment))
                .add("GET", ROOT + "/{file}", ConfigErrors.withErrorMapping(request -> getFile(request, null)));
    }

    /** Both forms have two path segments after the root; only a file has an extension. */
    private CompletionStage<WebResponse> getEnvironmentOrFile(WebRequest request) {
        return FILE.matcher(request.parameter("profiles")).matches()
                ? getFile(request, request.parameter("application"))
                : getEnvironment(request);
    }

    private CompletionStage<WebResponse> getEnvironment(WebRequest request) {
        String application = request.parameter("application");
        String label = request.parameters().get("label");
        SpringEnvironment environment =
                SpringEnvironment.parse(application, request.parameter("profiles"), namespace(label));
        return read(request, environment).thenCompose(found -> {
            Map<String, @Nullable Object> head = new LinkedHashMap<>();
            head.put("name", application);
            head.put("profiles", environment.profiles());
            head.put("label", label);
            head.put("version", String.valueOf(found.get(0).revision()));
            head.put("state", null);
            return render(request, environment, found, SOURCES)
                    .thenApply(sources -> WebResponse.of(200, WebResponse.JSON, withSources(head, sources)));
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

    private CompletionStage<WebResponse> getFile(WebRequest request, @Nullable String label) {
        Matcher file = FILE.matcher(request.parameter(label == null ? "file" : "profiles"));
        if (!file.matches()) {
            throw new WebException(
                    404,
                    "path not found: use " + ROOT + "/APPLICATION/PROFILE or " + ROOT
                            + "/APPLICATION-PROFILE.yml, .properties or .json");
        }
        SpringEnvironment environment =
                SpringEnvironment.parse(file.group("application"), file.group("profiles"), namespace(label));
        String type = file.group("type");
        return read(request, environment)
                .thenCompose(found -> render(request, environment, found, type))
                .thenApply(body -> WebResponse.of(200, ConfigFileRenderer.contentType(type), body));
    }

    /**
     * No application may start without its own documents for lack of a permission. A grant such as {@code orders-*}
     * covers every profile of {@code orders} by accident, so it counts only if such a document is published.
     */
    private CompletionStage<List<DocumentSnapshot>> read(WebRequest request, SpringEnvironment environment) {
        return center.readPermitted(
                request.caller(),
                environment.documents(),
                environment.ownDocuments(),
                environment.ownDocumentsWithoutProfile());
    }

    /**
     * All instances of an application ask for the same versions, so these are parsed and rendered once. Callers share a
     * body only if they may read the same versions.
     */
    private CompletionStage<HttpBody> render(
            WebRequest request, SpringEnvironment environment, List<DocumentSnapshot> found, String format) {
        ConfigClient client = new ConfigRequest(request).client();
        List<SelectedVersion> selected = found.stream()
                .filter(DocumentSnapshot::isPublished)
                .map(document -> new SelectedVersion(document.id(), document.forClient(client)))
                .toList();
        selected.forEach(one -> center.versionTracker().recordRead(one.id, client, one.version.number()));
        List<String> profiles = environment.profiles();
        long bytes = selected.stream().mapToLong(SelectedVersion::cost).sum()
                + profiles.stream()
                        .mapToLong(profile -> 56 + 2L * profile.length())
                        .sum();
        return bodies.get(
                List.of(selected, profiles, format),
                bytes,
                () -> CostlyWork.runCharged(memory, bytes, () -> render(selected, profiles, format)));
    }

    private HttpBody render(List<SelectedVersion> selected, List<String> profiles, String format) {
        try (ExpansionMeter meter = new ExpansionMeter(memory)) {
            List<PropertySource> sources = new ArrayList<>();
            selected.forEach(one -> sources.addAll(PropertySource.of(one.id, one.version, profiles, meter)));
            return format.equals(SOURCES)
                    ? ConfigFileRenderer.toJson(sources, memory)
                    : ConfigFileRenderer.render(sources, format, memory);
        }
    }

    /** Clients write a slash in a label as {@code (_)}. */
    private static String namespace(@Nullable String label) {
        return label == null ? DocumentId.DEFAULT_NAMESPACE : label.replace("(_)", "/");
    }
}
