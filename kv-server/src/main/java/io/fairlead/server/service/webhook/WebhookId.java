package io.fairlead.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.registry.ServiceKey;
import java.net.URLEncoder;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Identifies a webhook, and has its keys:
 *
 * <pre>
 * &#64;sys/webhooks/settings/NAMESPACE/NAME               the {@link Webhook}
 * &#64;sys/webhooks/state/NAMESPACE/NAME/status           its {@link DeliveryStatus}
 * &#64;sys/webhooks/state/NAMESPACE/NAME/queue/REVISION-*  a pending event
 * &#64;sys/webhooks/state/NAMESPACE/NAME/down/GROUP/NAME  the revision at which a service went down
 * </pre>
 *
 * <p>They are outside the namespace's own keys, so that no grant reveals a URL or a secret.
 *
 * @param namespace the source of its events
 * @param name unique in the namespace
 */
public record WebhookId(String namespace, String name) {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,63}");

    /** Checks the names. */
    public WebhookId {
        DocumentId.checkName("namespace", namespace);
        if (!NAME.matcher(name).matches()) {
            throw ConfigException.invalid(
                    "the name of a webhook must start with a letter or digit, and have at most 64 letters, digits, '.', '_' and '-'");
        }
    }

    static String escape(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("*", "%2A");
    }

    static String settingsPrefix(String namespace) {
        return SystemKeys.WEBHOOK_SETTINGS + escape(namespace) + "/";
    }

    String settingsKey() {
        return settingsPrefix(namespace) + name;
    }

    String statePrefix() {
        return SystemKeys.WEBHOOK_STATE + escape(namespace) + "/" + name + "/";
    }

    String statusKey() {
        return statePrefix() + "status";
    }

    String queuePrefix() {
        return statePrefix() + "queue/";
    }

    String queuePrefix(long revision) {
        return queuePrefix() + String.format(Locale.ROOT, "%019d-", revision);
    }

    KeyRange queueRange(long after, long through) {
        return KeyRange.between(
                queuePrefix(after + 1).getBytes(UTF_8), queuePrefix(through + 1).getBytes(UTF_8));
    }

    String downPrefix() {
        return statePrefix() + "down/";
    }

    String downKey(ServiceKey service) {
        return downPrefix() + escape(service.group()) + "/" + escape(service.service());
    }
}
