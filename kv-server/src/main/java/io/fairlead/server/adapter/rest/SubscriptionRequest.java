package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.service.configcenter.ConfigClient;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.List;

/** The services and documents that a client subscribes to. Events name them by their positions in these lists. */
record SubscriptionRequest(List<ServiceEntry> services, List<DocumentEntry> documents, ConfigClient client) {
    /** @param after the revision at which the client knows the instances; 0 if it knows none */
    record ServiceEntry(ServiceKey key, long after) {
        KeyRange range() {
            return key.range();
        }
    }

    /** @param md5 the digest of the content that the client has; empty if it has none */
    record DocumentEntry(DocumentId id, String md5) {
        KeyRange range() {
            return DocumentScope.of(id).range();
        }
    }

    static SubscriptionRequest parse(WebRequest request, ObjectNode body) {
        EnvironmentRoutes.refuseUnknown(request, "client label");
        RegistryJson.rejectUnknownFields(body, List.of("services", "documents"));
        List<ObjectNode> services = RegistryJson.objectList(body, "services");
        List<ObjectNode> documents = RegistryJson.objectList(body, "documents");
        RestLimits.SUBSCRIBED.check((long) services.size() + documents.size());
        if (services.isEmpty() && documents.isEmpty()) {
            throw new WebException(400, "the subscription is empty: add 'services', 'documents' or both");
        }
        return new SubscriptionRequest(
                services.stream().map(SubscriptionRequest::service).toList(),
                documents.stream().map(SubscriptionRequest::document).toList(),
                new ConfigRequest(request).client());
    }

    private static ServiceEntry service(ObjectNode json) {
        RegistryJson.rejectUnknownFields(json, List.of("namespace", "group", "service", "after"));
        JsonNode after = json.path("after");
        if (!after.isMissingNode() && !(after.isIntegralNumber() && after.canConvertToLong() && after.asLong() >= 0)) {
            throw new WebException(400, "'after' must be a revision, not " + RegistryJson.excerpt(after));
        }
        InstanceKey anyInstance = WebException.validated(() -> new InstanceKey(
                RegistryJson.field(json, "namespace", InstanceKey.DEFAULT_NAMESPACE),
                RegistryJson.field(json, "group", InstanceKey.DEFAULT_GROUP),
                RegistryJson.field(json, "service", ""),
                "any"));
        return new ServiceEntry(ServiceKey.of(anyInstance), after.asLong());
    }

    private static DocumentEntry document(ObjectNode json) {
        RegistryJson.rejectUnknownFields(json, List.of("namespace", "group", "name", "md5"));
        return new DocumentEntry(
                ConfigJson.documentId(json),
                RegistryJson.excerpt(json.path("md5").asText()));
    }

    /** An estimate of the heap that a stream keeps for this request, apart from its watchers. */
    long heapBytes() {
        return client.heapBytes()
                + services.stream()
                        .mapToLong(one -> 128 + 2L * one.range().from().length)
                        .sum()
                + documents.stream().mapToLong(one -> 128 + one.id.heapBytes()).sum();
    }
}
