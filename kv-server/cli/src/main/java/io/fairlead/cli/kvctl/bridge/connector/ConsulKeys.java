package io.fairlead.cli.kvctl.bridge.connector;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.DataStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keys of Consul, or of Fairlead's Consul API, that have one of some prefixes. */
final class ConsulKeys implements DataStore {
    /** The flags with which Consul's clients mark the keys of locks and semaphores. */
    private static final Set<String> LOCK_FLAGS =
            Set.of(Long.toUnsignedString(0x2ddccbc058a50c18L), Long.toUnsignedString(0xe0f69a2baa414de0L));

    private final HttpPeer http;
    private final List<String> prefixes;
    private final Supplier<Set<String>> leased;

    /** {@code leased} has the keys of etcd's locks and sessions, which look like any other in Consul's API. */
    ConsulKeys(HttpPeer http, List<String> prefixes, Supplier<Set<String>> leased) {
        this.http = http;
        this.prefixes = prefixes;
        this.leased = leased;
    }

    @Override
    public Map<String, Item> list() {
        Map<String, Item> items = new HashMap<>();
        for (String prefix : prefixes) {
            read(prefix, "&recurse", one -> {
                // A released key is data like any other, unless it exists only to be locked.
                boolean isLock = !one.path("Session").asText("").isEmpty()
                        || LOCK_FLAGS.contains(one.path("Flags").asText());
                items.put(
                        one.required("Key").asText(),
                        new Item(value(one).digest(), one.path("ModifyIndex").asLong(), isLock ? LOCK : ""));
            });
        }
        leased.get()
                .forEach(key ->
                        items.computeIfPresent(key, (same, item) -> new Item(item.digest(), item.version(), LOCK)));
        return items;
    }

    void read(String key, String query, Consumer<JsonNode> action) {
        HttpPeer.Response response = http.get(path(key) + "?consistent" + query);
        // A 404 without an index is not Consul's.
        if (response.status() != 404 || response.index().isEmpty()) {
            response.forEach(action);
        }
    }

    private static Value value(JsonNode entry) {
        String flags = entry.path("Flags").asText("0");
        ByteString content = ByteString.copyFrom(
                Base64.getDecoder().decode(entry.path("Value").asText("")));
        return new Value(content, Copies.digest(content) + flags, Map.of("flags", flags));
    }

    @Override
    public @Nullable Value get(String name) {
        List<Value> found = new ArrayList<>();
        read(name, "", one -> found.add(value(one)));
        return found.isEmpty() ? null : found.get(0);
    }

    @Override
    public void put(String name, Value value, @Nullable Item expected) {
        DataStore.checkUnchanged(http.send(
                        "PUT",
                        path(name) + "?"
                                + HttpPeer.form(
                                        "flags",
                                        value.attribute("flags"),
                                        "cas",
                                        expected == null ? 0 : expected.version()),
                        value.content(),
                        Map.of())
                .isTrue());
    }

    @Override
    public void delete(String name, Item expected) {
        DataStore.checkUnchanged(
                http.send("DELETE", path(name) + "?cas=" + expected.version(), ByteString.EMPTY, Map.of())
                        .isTrue());
    }

    private static String path(String key) {
        return "/v1/kv/" + HttpPeer.encodePath(key);
    }
}
