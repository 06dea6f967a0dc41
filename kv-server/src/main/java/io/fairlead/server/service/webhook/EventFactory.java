package io.fairlead.server.service.webhook;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.configcenter.ProposedChange;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.review.ChangeRequest;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what an event says: names and a link. Comments are left out like document text, because they can quote it.
 *
 * @param consoleUrl ends with a slash
 */
record EventFactory(Supplier<String> consoleUrl, Clock clock) {
    private static final int MAX_NAME_LENGTH = 80;
    private static final int MAX_USER_LENGTH = 512;
    private static final int MAX_LISTED_DOCUMENTS = 10;
    private static final String MARKUP = "`<>@&[]\\";
    private static final int FULL_WIDTH_OFFSET = 0xFEE0;

    WebhookEvent document(ChangeFeed.Change change) {
        DocumentId id = change.id();
        DocumentVersion version = change.version();
        String verb = switch (version.action()) {
            case PUBLISHED -> "was published";
            case GRAY -> "was released as a canary";
            case WITHDRAWN -> "had its canary withdrawn";
            case DELETED -> "was deleted";
        };
        // The record may have been written directly, with an author of any length.
        String user = shorten(version.author().user(), MAX_USER_LENGTH);
        ObjectNode data = data(id.namespace(), change.revision(), "config", id.namespace(), id.group(), id.name())
                .put("group", id.group())
                .put("document", id.name())
                .put("version", version.number())
                .put("action", version.action().name().toLowerCase(Locale.ROOT))
                .put("user", user);
        return event(
                EventType.DOCUMENT_CHANGED.label(),
                version.time(),
                "document " + quote(id.group(), id.name()) + " " + verb + by(user) + " (version " + version.number()
                        + ")",
                data);
    }

    WebhookEvent request(EventType type, ChangeRequest request, long revision) {
        ChangeRequest.Closing closing = request.closing();
        String user = (closing != null
                        ? closing.signature()
                        : requireNonNullElse(request.approval(), request.draft().edit()))
                .user();
        boolean isOverridden = closing != null && closing.overridden();
        List<DocumentId> documents = request.draft().targets().stream()
                .map(ProposedChange.Target::id)
                .toList();
        ObjectNode data = data(request.namespace(), revision, "requests", Long.toString(request.id()))
                .put("request", request.id())
                .put("author", request.author())
                .put("user", user)
                .put("overridden", isOverridden)
                .put("documentCount", documents.size());
        ArrayNode listed = data.putArray("documents");
        documents.stream()
                .limit(MAX_LISTED_DOCUMENTS)
                .forEach(id -> listed.addObject().put("group", id.group()).put("document", id.name()));
        String subject = documents.size() == 1
                ? quote(documents.get(0).group(), documents.get(0).name())
                : documents.size() + " documents";
        String step = type == EventType.REQUEST_WAITING
                ? by(user) + " is waiting for review"
                : " was " + request.state() + by(user) + (isOverridden ? " with an override" : "");
        return event(
                type.label(), request.updated(), "change request " + request.id() + " for " + subject + step, data);
    }

    WebhookEvent service(EventType type, ServiceKey key, long revision, long millis) {
        return event(
                type.label(),
                millis == 0 ? clock.millis() : millis,
                "service " + quote(key.group(), key.service())
                        + (type == EventType.SERVICE_DOWN ? " has lost its last healthy instance" : " has recovered"),
                data(key.namespace(), revision, "services", key.namespace(), key.group(), key.service())
                        .put("group", key.group())
                        .put("service", key.service()));
    }

    WebhookEvent test(WebhookId id, String user, long revision) {
        return event(
                        "webhook.test",
                        clock.millis(),
                        "test of the webhook " + quote(id.name()) + by(user),
                        data(id.namespace(), revision, "webhooks").put("user", user))
                .withId("msg_" + UUID.randomUUID());
    }

    private WebhookEvent event(String type, long millis, String what, ObjectNode data) {
        return new WebhookEvent(
                "",
                type,
                millis,
                clock.millis(),
                "Fairlead, namespace " + quote(data.path("namespace").asText()) + ": " + what + ".",
                data);
    }

    private ObjectNode data(String namespace, long revision, String... page) {
        return Json.MAPPER
                .createObjectNode()
                .put("namespace", namespace)
                .put("revision", revision)
                .put(
                        "link",
                        consoleUrl.get() + "#/"
                                + Stream.of(page).map(WebhookId::escape).collect(Collectors.joining("/"))
                                + "?namespace=" + WebhookId.escape(namespace));
    }

    private static String by(String user) {
        return user.isEmpty() ? "" : " by " + quote(user);
    }

    private static String quote(String group, String name) {
        return quote(group.equals(DocumentId.DEFAULT_GROUP) ? name : group + "/" + name);
    }

    /**
     * Several tools find mentions and links even in code spans and plain text, and have no escape for them. So the
     * characters that start one, or end the span, are replaced with their full-width forms.
     */
    private static String quote(String name) {
        StringBuilder text = new StringBuilder("`");
        shorten(name, MAX_NAME_LENGTH)
                .replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ")
                .replace("://", "：//")
                .codePoints()
                .forEach(c -> text.appendCodePoint(MARKUP.indexOf(c) < 0 ? c : c + FULL_WIDTH_OFFSET));
        return text.append('`').toString();
    }

    private static String shorten(String text, int length) {
        return text.codePointCount(0, text.length()) <= length
                ? text
                : text.substring(0, text.offsetByCodePoints(0, length)) + "...";
    }
}
