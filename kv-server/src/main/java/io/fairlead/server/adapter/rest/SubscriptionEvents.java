package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.configcenter.LastChange;
import io.fairlead.server.service.registry.InstanceUpdate;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the server-sent events of subscriptions.
 *
 * <p><b>Threads:</b> the thread {@code client-events}; any for the static methods.
 */
final class SubscriptionEvents {
    /** All subscribers receive the same change, one after the other, so it is converted once. */
    private WeakReference<@Nullable WatchEvents> lastBatch = new WeakReference<>(null);

    private WeakReference<@Nullable List<String>> lastFields = new WeakReference<>(null);
    private WeakReference<@Nullable DocumentVersion> lastVersion = new WeakReference<>(null);
    private WeakReference<@Nullable String> lastVersionFields = new WeakReference<>(null);

    /** The events for a batch of changes of one service. */
    List<String> instances(int service, WatchEvents batch) {
        List<String> fields = batch == lastBatch.get() ? lastFields.get() : null;
        if (fields == null) {
            fields = InstanceUpdate.of(batch).stream()
                    .map(SubscriptionEvents::fieldsOf)
                    .toList();
            lastBatch = new WeakReference<>(batch);
            lastFields = new WeakReference<>(fields);
        }
        return fields.stream()
                .map(one -> event("instance", "service", service, one))
                .toList();
    }

    static String instance(int service, RegisteredInstance instance) {
        return event(
                "instance",
                "service",
                service,
                fieldsOf(new InstanceUpdate(instance.instance().id(), instance)));
    }

    private static String fieldsOf(InstanceUpdate update) {
        RegisteredInstance instance = update.instance();
        return RegistryJson.object()
                .put("id", update.id())
                .set("instance", instance == null ? null : InstanceResponse.of(instance))
                .toString();
    }

    /** Starts the state of a service. The client can verify that it has the unchanged instances at these revisions. */
    static String service(int service, List<RegisteredInstance> unchanged, boolean isRestored, long restoredRevision) {
        ObjectNode json = RegistryJson.object().put("restored", isRestored);
        if (restoredRevision > 0) {
            json.put("restoredRevision", restoredRevision);
        }
        ObjectNode revisions = json.putObject("unchanged");
        unchanged.forEach(one -> revisions.put(one.instance().id(), one.revision()));
        return event("service", "service", service, json.toString());
    }

    /** The event for a document that has changed; {@code version} is null if it is not published. */
    String changedDocument(int document, @Nullable DocumentVersion version) {
        String fields = version != null && version == lastVersion.get() ? lastVersionFields.get() : null;
        if (fields == null) {
            fields = fieldsOf(version, true).toString();
            lastVersion = new WeakReference<>(version);
            lastVersionFields = new WeakReference<>(fields);
        }
        return event("document", "document", document, fields);
    }

    /** The first event of a document. With {@code last}, a client can tell a deletion from a loss of data. */
    static String document(
            int document, @Nullable DocumentVersion version, boolean withContent, @Nullable LastChange last) {
        ObjectNode json = fieldsOf(version, withContent);
        if (last != null) {
            json.put("lastVersion", last.version()).put("lastChangeMillis", last.millis());
        }
        return event("document", "document", document, json.toString());
    }

    private static ObjectNode fieldsOf(@Nullable DocumentVersion version, boolean withContent) {
        ObjectNode json = RegistryJson.object().put("published", version != null);
        if (version != null) {
            json.put("version", version.number())
                    .put("type", version.type().label())
                    .put("canary", version.rule() != null)
                    .put("publishedMillis", version.time())
                    .put("md5", version.md5());
            if (withContent) {
                json.put("content", version.content());
            }
        }
        return json;
    }

    /** Reports that one {@code service} or {@code document} cannot be read. The others are served. */
    static String refused(String kind, int index, WebResponse error) {
        return event("refused", kind, index, bodyOf(error));
    }

    static String commit(long revision) {
        return "event: commit\ndata: {\"revision\":" + revision + "}\n\n";
    }

    static String error(Throwable cause) {
        WebResponse error = WebErrors.of(cause);
        return "event: error\ndata: " + bodyOf(error) + "\n\n";
    }

    private static String bodyOf(WebResponse error) {
        return withField(
                "\"status\":" + error.status(), new String(error.content().plain(), StandardCharsets.UTF_8).strip());
    }

    private static String event(String name, String kind, int index, String object) {
        return "event: " + name + "\ndata: " + withField("\"" + kind + "\":" + index, object) + "\n\n";
    }

    /** Adds a field to the text of a JSON object that is not empty. */
    private static String withField(String field, String object) {
        return "{" + field + "," + object.substring(1);
    }
}
