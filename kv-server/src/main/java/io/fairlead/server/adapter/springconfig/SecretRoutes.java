package io.fairlead.server.adapter.springconfig;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.secrets.CipherText;
import io.fairlead.server.service.secrets.KeyRing;
import io.fairlead.server.service.secrets.SecretService;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The encryption endpoints of Spring Cloud Config. No error message quotes the body. */
record SecretRoutes(SecretService secrets) {
    private static final Pattern CHARSET = Pattern.compile("charset\\s*=\\s*\"?([^\\s;\"]+)");
    private static final String FORM_ADVICE = "; send the value with Content-Type: text/plain";

    /** Must be called before the routes of environments are added, which would also match these paths. */
    void addTo(WebRoutes routes) {
        for (String scope : List.of("", "/{application}/{profiles}")) {
            add(routes, "POST", "/spring/encrypt" + scope, SecretRoutes::encrypt);
            add(routes, "POST", "/spring/decrypt" + scope, this::decrypt);
        }
        add(
                routes,
                "GET",
                "/spring/encrypt/status",
                (request, keys) -> WebResponse.json(200, "{\"status\":\"OK\"}").toFuture());
        add(
                routes,
                "GET",
                "/spring/key",
                (request, keys) ->
                        status(404, "NOT_FOUND", "No public key available").toFuture());
    }

    private void add(
            WebRoutes routes,
            String method,
            String path,
            BiFunction<WebRequest, KeyRing, CompletionStage<WebResponse>> handler) {
        routes.add(
                method,
                path,
                ConfigErrors.withErrorMapping(request -> secrets.keys(request.caller())
                        .thenCompose(keys -> keys.isEmpty() ? noKey().toFuture() : handler.apply(request, keys))));
    }

    private static CompletionStage<WebResponse> encrypt(WebRequest request, KeyRing keys) {
        CipherText input = CipherText.ofClearText(text(request));
        return keys.encrypt(target(request), input.text())
                .map(digits -> WebResponse.text(200, input.prefixes() + digits))
                .orElseGet(SecretRoutes::noKey)
                .toFuture();
    }

    /** The document that a value is for, which selects the section of the key file. */
    private static DocumentId target(WebRequest request) {
        String application = request.parameters().getOrDefault("application", "application");
        String profile = request.parameters().getOrDefault("profiles", "default");
        return new DocumentId(
                request.query().find("namespace").orElse(DocumentId.DEFAULT_NAMESPACE),
                request.query().find("group").orElse(DocumentId.DEFAULT_GROUP),
                request.query()
                        .find("document")
                        .orElse(application + (profile.equals("default") ? "" : "-" + profile) + ".yml"));
    }

    private CompletionStage<WebResponse> decrypt(WebRequest request, KeyRing keys) {
        String sent = text(request).strip();
        String value = sent.endsWith("=") ? sent.substring(0, sent.length() - 1) : sent; // A form field without value.
        return secrets.decrypt(request.caller(), keys, value)
                .thenApply(
                        found -> found.map(text -> WebResponse.text(200, text).withHeader("cache-control", "no-store"))
                                .orElseGet(() -> status(400, "INVALID", "Text not encrypted with this key")))
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof AuthException denied
                                && WebErrors.of(denied).status() == 403
                        ? WebErrors.of(
                                        403,
                                        "permission denied: without the root role, a user can decrypt only values of"
                                                + " published documents that it may read")
                                .toFuture()
                        : CompletableFuture.failedFuture(failure));
    }

    private static String text(WebRequest request) {
        String type = request.headers().find("content-type").orElse("").toLowerCase(Locale.ROOT);
        Matcher declared = CHARSET.matcher(type);
        String text;
        try {
            text = (declared.find() ? Charset.forName(declared.group(1)) : UTF_8)
                    .newDecoder()
                    .decode(ByteBuffer.wrap(request.body().plain()))
                    .toString();
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw new WebException(400, "the body must be text in UTF-8, or in the charset that Content-Type names");
        }
        if (text.isEmpty()) {
            throw new WebException(400, "the body is empty" + FORM_ADVICE);
        }
        return type.startsWith("application/x-www-form-urlencoded") ? decodeForm(text) : text;
    }

    /**
     * {@code curl -d} labels its text as a form without encoding it, and {@code --data-urlencode} encodes it. A text that
     * looks like both is refused, because a damaged secret is noticed late.
     */
    private static String decodeForm(String text) {
        if (!text.contains("%") && !text.contains("+")) {
            return text;
        }
        try {
            String decoded = URLDecoder.decode(text, UTF_8);
            if (!text.contains("=") && !text.contains("&") && decoded.indexOf('\uFFFD') < 0) {
                return decoded;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, without this message, which quotes the text.
        }
        throw new WebException(400, "the body is labeled as a form, but is not one URL-encoded value" + FORM_ADVICE);
    }

    private static WebResponse noKey() {
        return status(404, "NO_KEY", "No key was installed for encryption service");
    }

    private static WebResponse status(int code, String status, String description) {
        return WebResponse.json(
                code,
                Json.MAPPER
                        .createObjectNode()
                        .put("description", description)
                        .put("status", status)
                        .toString());
    }
}
