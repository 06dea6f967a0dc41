package io.fairlead.server.adapter.console;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.limits.WorkerPools;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the web console's static files. The content security policy lets the browser run only these files and connect
 * only to this member.
 *
 * <p><b>Threads:</b> any.
 */
public final class Console {
    /** The console's URL path. */
    public static final String ROOT = "/ui";

    private static final String INDEX = "index.html";

    /** Valid file names. Excludes path traversal. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]*\\.(html|m?js|css|svg)");

    private static final Pattern FOLDER = Pattern.compile("[A-Za-z0-9_-]+");

    /** Matches the import map, which maps module names to files. The content security policy treats it as a script. */
    private static final Pattern IMPORT_MAP =
            Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "mjs", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    /** Responses by file name, cached on first request. */
    private final Map<String, WebResponse> files = new ConcurrentHashMap<>();

    /** Adds the routes. */
    public void addTo(WebRoutes routes) {
        WebRoutes open = routes.forEverybody();
        open.add("GET", "/", Console::redirectRoot);
        // All addresses are relative, so that a proxy can add a path prefix. They need the slash at the end.
        open.add("GET", ROOT, request -> request.path().endsWith("/") ? serveFile(request, INDEX) : redirect());
        open.add("GET", ROOT + "/{file}", request -> serveFile(request, request.parameter("file")));
        open.add("GET", ROOT + "/lib/{library}/{file}", request -> serveLibraryFile(request, ""));
        open.add("GET", ROOT + "/lib/{library}/{folder}/{file}", request -> serveLibraryFile(request, "folder"));
    }

    /** Redirects browsers to the console. Other clients get 404, as with etcd. */
    private static CompletionStage<WebResponse> redirectRoot(WebRequest request) {
        String accepted = request.headers().find("accept").orElse("");
        return accepted.contains("text/html")
                ? redirect()
                : WebResponse.text(404, "404 page not found\n").toFuture();
    }

    private static CompletionStage<WebResponse> redirect() {
        return WebResponse.empty(302).withHeader("location", "." + ROOT + "/").toFuture();
    }

    private CompletionStage<WebResponse> serveLibraryFile(WebRequest request, String folder) {
        String library = request.parameter("library");
        String inner = folder.isEmpty() ? "" : request.parameter(folder);
        if (!FOLDER.matcher(library).matches()
                || !(inner.isEmpty() || FOLDER.matcher(inner).matches())) {
            return respondNotFound(request);
        }
        return serveFile(
                request, "lib/" + library + "/" + (inner.isEmpty() ? "" : inner + "/"), request.parameter("file"));
    }

    private CompletionStage<WebResponse> serveFile(WebRequest request, String name) {
        return serveFile(request, "", name);
    }

    private CompletionStage<WebResponse> serveFile(WebRequest request, String folder, String name) {
        if (!NAME.matcher(name).matches()) {
            return respondNotFound(request);
        }
        WebResponse cached = files.get(folder + name);
        return cached != null
                ? conditionalResponse(request, cached).toFuture()
                : CompletableFuture.supplyAsync(
                        () -> {
                            WebResponse read = load(folder + name);
                            return read == null ? notFound(request) : conditionalResponse(request, read);
                        },
                        WorkerPools.RENDER);
    }

    private static WebResponse conditionalResponse(WebRequest request, WebResponse file) {
        String tag = file.headers().get("etag");
        boolean isNotModified = request.headers()
                .find("if-none-match")
                .filter(cached -> cached.equals(tag))
                .isPresent();
        return isNotModified ? new WebResponse(304, file.headers(), "", HttpBody.NONE, null) : file;
    }

    private static CompletionStage<WebResponse> respondNotFound(WebRequest request) {
        return notFound(request).toFuture();
    }

    private static WebResponse notFound(WebRequest request) {
        return WebErrors.of(404, "path not found: " + request.path());
    }

    private @Nullable WebResponse load(String file) {
        try (InputStream in = Console.class.getResourceAsStream(file)) {
            if (in == null) {
                return null;
            }
            byte[] bytes = in.readAllBytes();
            HttpBody content = HttpBody.of(bytes);
            if (content.isWorthCompressing()) {
                content.compressed();
            }
            WebResponse response = WebResponse.of(200, typeOf(file), content)
                    .withHeader("etag", "\"" + digest(bytes) + "\"")
                    .withHeader("cache-control", "no-cache")
                    .withHeader("x-content-type-options", "nosniff")
                    .withHeader("referrer-policy", "no-referrer");
            WebResponse withPolicy = file.endsWith(".html")
                    ? response.withHeader(
                            "content-security-policy", contentSecurityPolicy(new String(bytes, StandardCharsets.UTF_8)))
                    : response;
            files.put(file, withPolicy);
            return withPolicy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String typeOf(String file) {
        return Objects.requireNonNull(TYPES.get(file.substring(file.lastIndexOf('.') + 1)), file);
    }

    private static String contentSecurityPolicy(String page) {
        Matcher map = IMPORT_MAP.matcher(page);
        String allowed = map.find() ? " 'sha256-" + digest(map.group(1).getBytes(StandardCharsets.UTF_8)) + "'" : "";
        return "default-src 'none'; script-src 'self'" + allowed + "; style-src 'self'; img-src 'self' data:; "
                + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }

    private static String digest(byte[] bytes) {
        return Base64.getEncoder().encodeToString(Hashes.sha256().digest(bytes));
    }
}
