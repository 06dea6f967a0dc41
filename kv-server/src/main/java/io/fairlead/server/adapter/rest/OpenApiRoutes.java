package io.fairlead.server.adapter.rest;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.WorkerPools;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Serves the OpenAPI description of {@code /registry/v1} and {@code /config/v1}. */
public final class OpenApiRoutes {
    private static final String FILE = "openapi.yaml";

    private OpenApiRoutes() {}

    /** Adds its route. */
    public static void addTo(WebRoutes routes) {
        routes.forEverybody()
                .add(
                        "GET",
                        RegistryRoutes.ROOT + "/openapi.json",
                        request -> CompletableFuture.supplyAsync(() -> LazyResponse.RESPONSE, WorkerPools.RENDER));
    }

    /** Built on the first request, because it would add noticeably to a member's startup time. */
    private static final class LazyResponse {
        static final WebResponse RESPONSE = WebResponse.of(200, WebResponse.JSON, HttpBody.of(json()));
    }

    private static String json() {
        try (InputStream file = Objects.requireNonNull(OpenApiRoutes.class.getResourceAsStream(FILE), FILE)) {
            Object description = new Yaml(new SafeConstructor(new LoaderOptions())).load(file);
            return Json.MAPPER.writeValueAsString(Json.MAPPER.valueToTree(description));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
