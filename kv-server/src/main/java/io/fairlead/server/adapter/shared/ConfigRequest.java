package io.fairlead.server.adapter.shared;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.common.Durations;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigClient;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.EditRequest;
import io.fairlead.server.service.configcenter.GrayRule;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the config center's parameters from an HTTP request.
 *
 * @param request the HTTP request
 */
public record ConfigRequest(WebRequest request) {
    private static final Duration MAX_WAIT = Duration.ofMinutes(ConfigLimits.WAIT.max());
    private static final Pattern ETAG = Pattern.compile("(?:W/)?\"(\\d{1,18})\"");
    private static final Pattern CHARSET = Pattern.compile("(?i)charset\\s*=\\s*\"?([^\\s;\"]+)");

    private Optional<String> query(String name) {
        return request.query().find(name);
    }

    private Optional<String> header(String name) {
        return request.headers().find(name);
    }

    public DocumentId documentId() {
        return new DocumentId(
                query("namespace").orElse(DocumentId.DEFAULT_NAMESPACE),
                query("group").orElse(DocumentId.DEFAULT_GROUP),
                request.parameter("document"));
    }

    /** The document, group or namespace that the request selects. */
    public DocumentScope scope() {
        return request.parameters().containsKey("document")
                ? DocumentScope.of(documentId())
                : new DocumentScope(
                        query("namespace").orElse(DocumentId.DEFAULT_NAMESPACE), query("group"), Optional.empty());
    }

    public EditRequest edit() {
        return new EditRequest(request.caller(), documentId(), query("comment").orElse(""), knownVersion("if-match"))
                .withOtherVersion(version("knownCanary"));
    }

    /** Makes a change of the gray release depend on the published version in {@code ?base=7}. */
    public EditRequest withBase(EditRequest edit) {
        return edit.withOtherVersion(version("base"));
    }

    private OptionalLong version(String parameter) {
        long version = request.query().number(parameter, -1, 0, Long.MAX_VALUE);
        return version < 0 ? OptionalLong.empty() : OptionalLong.of(version);
    }

    /** Like {@link #edit}, with the details that the request names. An empty value removes one. */
    public EditRequest publication() {
        Map<String, String> details = new HashMap<>();
        for (String field : List.of(DocumentDetails.DESCRIPTION, DocumentDetails.TAGS, DocumentDetails.APPLICATION)) {
            String value = request.query().get(field);
            if (value != null) {
                details.put(field, field.equals(DocumentDetails.TAGS) ? String.join(",", queryValues(field)) : value);
            }
        }
        return edit().withDetails(details);
    }

    /** The version that the client already has, from {@code ?known=7} or else the ETag in the given header. */
    public OptionalLong knownVersion(String header) {
        long version = request.query().number("known", -1, 0, Long.MAX_VALUE);
        return version >= 0
                ? OptionalLong.of(version)
                : header(header).map(ConfigRequest::parseEtag).orElseGet(OptionalLong::empty);
    }

    private static OptionalLong parseEtag(String tag) {
        Matcher matcher = ETAG.matcher(tag);
        if (!matcher.matches()) {
            throw new WebException(
                    400, "invalid ETag '" + tag + "': expected a version number in double quotes, such as \"7\"");
        }
        return OptionalLong.of(Long.parseLong(matcher.group(1)));
    }

    /** Decodes and validates the body asynchronously, because a large one would block the event loop. */
    public CompletionStage<DocumentDraft> draft(ConfigCenter center) {
        return draft(center, validates());
    }

    /** Like {@link #draft}, without the syntax check. */
    public CompletionStage<DocumentDraft> uncheckedDraft(ConfigCenter center) {
        return draft(center, false);
    }

    private CompletionStage<DocumentDraft> draft(ConfigCenter center, boolean checksSyntax) {
        ContentType type = query("type")
                .map(ContentType::fromName)
                .orElseGet(() -> ContentType.fromDocumentName(documentId().name()));
        if (header("content-type").orElse("").startsWith("multipart/form-data")) {
            throw new WebException(
                    415, "the body is a multipart form; send the file itself, for example with curl -T FILE");
        }
        Matcher charset = CHARSET.matcher(header("content-type").orElse(""));
        String declared = charset.find() ? charset.group(1) : "";
        return center.draft(request.caller(), documentId(), type, request.body().plain(), declared, checksSyntax);
    }

    /** Whether the syntax of documents is checked; {@code validate=false} skips that. */
    public boolean validates() {
        String value = query("validate").orElse("true");
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            request.warnings().add("the syntax is checked: validate must be true or false, not '" + value + "'");
        }
        return !value.equalsIgnoreCase("false");
    }

    public GrayRule grayRule() {
        return new GrayRule(queryValues("label"), queryValues("address"), (int)
                request.query().number("percent", 0, 1, 100));
    }

    /** The client identity for gray releases, from {@code ?client=orders-1&label=canary} or the equivalent headers. */
    public ConfigClient client() {
        return ConfigClient.of(
                request.caller(),
                query("client").or(() -> header("x-config-client")).orElse(""),
                new HashSet<>(Stream.concat(
                                queryValues("label").stream(),
                                split(header("x-config-labels").orElse("")))
                        .toList()));
    }

    /** All values of a query parameter, which may be repeated or comma-separated. */
    public List<String> queryValues(String name) {
        return request.query().getAll(name).flatMap(ConfigRequest::split).toList();
    }

    private static Stream<String> split(String values) {
        return Stream.of(values.split(",", -1)).map(String::strip).filter(value -> !value.isEmpty());
    }

    public Duration waitTimeout() {
        String text = query("wait").orElse("0");
        return Durations.parse(text)
                .filter(ConfigRequest::isAllowedWait)
                .orElseThrow(() -> new WebException(
                        400, "wait must be a duration of at most 10m, such as 30s or 2m, not '" + text + "'"));
    }

    private static boolean isAllowedWait(Duration wait) {
        if (wait.compareTo(MAX_WAIT) > 0) {
            ConfigLimits.WAIT.count();
            return false;
        }
        return true;
    }

    public boolean wantsJson() {
        String format = query("format").orElse("text");
        if (!format.equals("json") && !format.equals("text")) {
            throw new WebException(400, "format must be json or text, not '" + format + "'");
        }
        return format.equals("json");
    }
}
