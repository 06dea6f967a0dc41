package io.fairlead.cli.kvctl.bridge.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.service.environment.NacosTypes;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The published documents of a Nacos namespace.
 *
 * @param group null for all groups
 */
record NacosDocuments(
        NacosClient nacos, String namespace, @Nullable String group) implements DataStore {
    private static final String PATH = "/cs/configs";
    private static final int PAGE_SIZE = 100;

    /** No content has this MD5, so a publication that expects it can only create a document. */
    private static final String ABSENT = "0".repeat(32);

    @Override
    public Map<String, Item> list() {
        Map<String, Item> items = new HashMap<>();
        for (int page = 1, pages = 1; page <= pages; page++) {
            JsonNode found = nacos.send(
                            "GET",
                            PATH,
                            identify(new DocumentName(group == null ? "" : group, "")) + "&"
                                    + HttpPeer.form("search", "accurate", "pageNo", page, "pageSize", PAGE_SIZE))
                    .json();
            pages = found.required("pagesAvailable").asInt();
            for (JsonNode one : found.required("pageItems")) {
                items.put(
                        new DocumentName(
                                        one.path("group").asText(),
                                        one.path("dataId").asText())
                                .text(),
                        new Item(
                                md5(one),
                                0,
                                one.path("dataId").asText().startsWith("cipher-")
                                        ? "documents of the encryption plugin are not copied"
                                        : ""));
            }
        }
        return items;
    }

    private static String md5(JsonNode document) {
        return HexFormat.of()
                .formatHex(Hashes.of("MD5")
                        .digest(document.required("content").asText().getBytes(UTF_8)));
    }

    @Override
    public @Nullable Value get(String name) {
        HttpPeer.Response response = nacos.send("GET", PATH, identify(DocumentName.parse(name)) + "&show=all");
        if (response.status() == 404 || response.checked().body().isEmpty()) {
            return null;
        }
        JsonNode json = response.json();
        return new Value(
                ByteString.copyFromUtf8(json.path("content").asText()),
                md5(json),
                Map.of(
                        "type",
                        json.path("type").asText(""),
                        "description",
                        json.path("desc").asText(""),
                        "application",
                        json.path("appName").asText(""),
                        "tags",
                        json.path("configTags").asText("")));
    }

    @Override
    public void put(String name, Value value, @Nullable Item expected) {
        // Fairlead's own API shows XML and HTML as text.
        Value old = expected != null && value.attribute("type").equals("text") ? get(name) : null;
        String type = (old != null && NacosTypes.isDeclaredOnly(old.attribute("type")) ? old : value).attribute("type");
        String form = HttpPeer.form(
                        "content",
                        value.content().toStringUtf8(),
                        "type",
                        type,
                        "desc",
                        value.attribute("description"),
                        "appName",
                        value.attribute("application"))
                + (value.attribute("tags").isEmpty()
                        ? ""
                        : "&" + HttpPeer.form("config_tags", value.attribute("tags")));
        DataStore.checkUnchanged(nacos.send(
                        "POST",
                        PATH,
                        identify(DocumentName.parse(name)) + "&" + form,
                        Map.of("casMd5", expected == null ? ABSENT : expected.digest()))
                .isTrue());
    }

    /** Nacos has no conditional deletion, so this compares just before it. */
    @Override
    public void delete(String name, Item expected) {
        Value present = get(name);
        DataStore.checkUnchanged(present != null && present.digest().equals(expected.digest()));
        nacos.send("DELETE", PATH, identify(DocumentName.parse(name))).checked();
    }

    private String identify(DocumentName id) {
        return HttpPeer.form(
                "tenant",
                namespace.equals(InstanceKey.DEFAULT_NAMESPACE) ? "" : namespace,
                "group",
                id.group(),
                "dataId",
                id.document());
    }
}
