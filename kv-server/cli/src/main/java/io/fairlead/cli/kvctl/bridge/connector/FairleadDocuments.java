package io.fairlead.cli.kvctl.bridge.connector;

import static io.fairlead.cli.kvctl.client.HttpApiClient.urlEncode;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.environment.NacosTypes;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The published documents of a Fairlead namespace.
 *
 * @param group null for all groups
 * @param origin the other side's name, for the history
 */
record FairleadDocuments(
        HttpPeer http, String namespace, @Nullable String group, String origin) implements DataStore {
    @Override
    public Map<String, Item> list() {
        Map<String, Item> items = new HashMap<>();
        for (JsonNode one : http.get("/config/v1/documents?" + HttpPeer.form("namespace", namespace)
                        + (group == null ? "" : "&group=" + urlEncode(group)))
                .json()
                .required("documents")) {
            items.put(
                    new DocumentName(
                                    one.path("group").asText(),
                                    one.path("document").asText())
                            .text(),
                    new Item(one.required("md5").asText(), one.path("version").asLong(), ""));
        }
        return items;
    }

    @Override
    public @Nullable Value get(String name) {
        HttpPeer.Response response = http.get(path(name) + "&format=json");
        if (response.status() == 404) {
            return null;
        }
        JsonNode json = response.json();
        return new Value(
                ByteString.copyFromUtf8(json.required("content").asText()),
                json.path("md5").asText(),
                Map.of(
                        "type",
                        json.path("type").asText(),
                        "description",
                        json.path("description").asText(),
                        "application",
                        json.path("application").asText(),
                        "tags",
                        json.path("tags").valueStream().map(JsonNode::asText).collect(Collectors.joining(","))));
    }

    @Override
    public void put(String name, Value value, @Nullable Item expected) {
        String type = value.attribute("type");
        if (NacosTypes.isDeclaredOnly(type)) {
            // Only the Nacos API remembers these types.
            new NacosDocuments(new NacosClient(http, "/nacos", null), namespace, group).put(name, value, expected);
            return;
        }
        // The source has accepted the content, and its clients get it whatever its syntax.
        String query = HttpPeer.form(
                        "validate",
                        false,
                        "description",
                        value.attribute("description"),
                        "application",
                        value.attribute("application"),
                        "tags",
                        value.attribute("tags"))
                + ContentType.find(type).map(known -> "&type=" + known.label()).orElse("");
        http.send("PUT", changePath(name, expected) + "&" + query, value.content(), Map.of())
                .checked();
    }

    @Override
    public void delete(String name, Item expected) {
        http.send("DELETE", changePath(name, expected), ByteString.EMPTY, Map.of())
                .checked();
    }

    private String changePath(String name, @Nullable Item expected) {
        return path(name) + "&"
                + HttpPeer.form("known", expected == null ? 0 : expected.version(), "comment", "copied from " + origin);
    }

    private String path(String name) {
        DocumentName id = DocumentName.parse(name);
        return "/config/v1/documents/" + urlEncode(id.document()) + "?"
                + HttpPeer.form("namespace", namespace, "group", id.group());
    }
}
