package io.fairlead.server.service.webhook;

import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckTarget;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The stored settings of a webhook. The URL and the secrets are credentials: no response, error or log line has them.
 *
 * @param id its name
 * @param salt makes the IDs of its events differ from those of other webhooks and clusters
 * @param url the receiver
 * @param format the form of the body
 * @param events for each chosen type, the revision after which it is sent
 * @param secret signs the deliveries
 * @param botSecret for the chat tool's own signature; may be empty
 * @param ca the only CAs to trust, in PEM; empty for those of the JVM
 * @param updatedBy the user who last changed it
 */
public record Webhook(
        WebhookId id,
        long salt,
        String url,
        PayloadFormat format,
        Map<EventType, Long> events,
        String secret,
        String botSecret,
        String ca,
        String updatedBy) {
    /** Checks the fields. */
    public Webhook {
        Stream.of(id, format, ca, updatedBy).forEach(Objects::requireNonNull);
        events = Map.copyOf(events);
        var unusedTarget = parseUrl(url);
        var unusedKey = Signatures.keyOf(secret);
        if (events.isEmpty()) {
            throw ConfigException.invalid("a webhook needs at least one event");
        }
        if (!botSecret.isEmpty() && !format.hasBotSecret()) {
            throw ConfigException.invalid("only the formats dingtalk and feishu use a bot secret");
        }
    }

    static CheckTarget parseUrl(String url) {
        String problem =
                "invalid URL: it must begin with http:// or https://, and have a valid host and port, and no spaces";
        CheckTarget target;
        try {
            target = CheckTarget.parse(CheckKind.HTTP, url);
        } catch (IllegalArgumentException aboutChecks) {
            throw ConfigException.invalid(problem);
        }
        if (!target.host().matches("\\p{Graph}{1,253}") || url.chars().anyMatch(c -> c <= ' ')) {
            throw ConfigException.invalid(problem);
        }
        return target;
    }

    CheckTarget target() {
        return parseUrl(url);
    }

    /** {@return the part of the URL that may be shown: scheme, host and port} */
    public String origin() {
        CheckTarget target = target();
        return (target.isHttps() ? "https://" : "http://") + target.authority();
    }

    boolean sends(EventType type, long revision) {
        return events.getOrDefault(type, Long.MAX_VALUE) < revision;
    }

    boolean followsServices(long revision) {
        return sends(EventType.SERVICE_DOWN, revision) || sends(EventType.SERVICE_RECOVERED, revision);
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
