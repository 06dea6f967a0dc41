package io.fairlead.client;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the disk cache holds, and its JSON form.
 *
 * @param savedAt empty if there was no file
 * @param usedMillis for each key of the snapshot, when an application last needed it
 * @param secrets see {@link Secrets}
 * @param tokenDigest see {@link Credentials}
 */
record CacheContent(
        Optional<Instant> savedAt,
        Snapshot snapshot,
        Map<Key, Long> usedMillis,
        Map<String, Optional<String>> secrets,
        String tokenDigest) {
    static final CacheContent EMPTY = new CacheContent(Optional.empty(), Snapshot.EMPTY, Map.of(), Map.of(), "");

    private static final int FORMAT = 1;

    String toJson() {
        JsonArray entries = new JsonArray();
        usedMillis.forEach((key, millis) -> {
            JsonObject entry = Json.of(key);
            entry.put("usedMillis", millis);
            FairleadException refusal = snapshot.refusals.get(key);
            if (refusal != null) { // Its data is not kept for a user who may no longer read it.
                entry.put("refused", refusal.reason().name());
                entry.put("error", refusal.getMessage());
            } else if (key.isService()) {
                entry.put(
                        "instances",
                        snapshot.allInstances(key.name()).stream().map(Json::of).toList());
            } else {
                snapshot.findDocument(key.name()).ifPresent(document -> entry.put("document", Json.of(document)));
            }
            Retained kept = snapshot.retained.get(key);
            if (kept != null) {
                entry.put("retainedMillis", kept.since().toEpochMilli());
                entry.put("retainedIds", kept.instances());
            }
            if (snapshot.publishedMillis.containsKey(key)) {
                entry.put("publishedMillis", snapshot.publishedMillis.get(key));
            }
            entries.add(entry);
        });
        JsonObject clearTexts = new JsonObject();
        secrets.forEach((cipherText, clearText) -> clearTexts.put(cipherText, clearText.orElse(null)));
        return JsonWriter.string(JsonObject.builder()
                .value("format", FORMAT)
                .value("savedMillis", savedAt.orElseThrow().toEpochMilli())
                .value("revision", snapshot.revision())
                .value("tokenDigest", tokenDigest)
                .array("entries", entries)
                .object("secrets", clearTexts)
                .done());
    }

    /** Throws an {@link IOException} or an {@link IllegalArgumentException} for a damaged file. */
    static CacheContent parse(String text) throws IOException {
        JsonObject json = Json.parse(text);
        if (json.getInt("format") != FORMAT) {
            throw new IOException("it has another format");
        }
        Map<Key, Long> used = new HashMap<>();
        Map<Key, ServiceState> services = new HashMap<>();
        Map<Key, Optional<Document>> documents = new HashMap<>();
        Map<Key, FairleadException> refusals = new HashMap<>();
        Map<Key, Retained> retained = new HashMap<>();
        Map<Key, Long> published = new HashMap<>();
        for (JsonObject entry : Json.objects(json, "entries")) {
            Key key = Json.key(entry);
            used.put(key, entry.getLong("usedMillis"));
            if (entry.get("retainedIds") instanceof JsonArray ids) {
                retained.put(
                        key,
                        new Retained(
                                Instant.ofEpochMilli(entry.getLong("retainedMillis")),
                                ids.stream().map(String::valueOf).collect(Collectors.toSet())));
            }
            if (entry.has("refused")) {
                refusals.put(
                        key,
                        new FairleadException(
                                FairleadException.Reason.valueOf(Json.string(entry, "refused")),
                                Json.string(entry, "error")));
            } else if (key.isService()) {
                List<Instance> instances = new ArrayList<>();
                for (JsonObject instance : Json.objects(entry, "instances")) {
                    instances.add(Json.instance(instance));
                }
                services.put(key, ServiceState.of(instances));
            } else {
                published.put(key, entry.getLong("publishedMillis", json.getLong("savedMillis")));
                documents.put(
                        key,
                        entry.get("document") instanceof JsonObject document
                                ? Optional.of(Json.document(key.name(), document))
                                : Optional.empty());
            }
        }
        Map<String, Optional<String>> secrets = new HashMap<>();
        json.getObject("secrets", new JsonObject())
                .forEach((cipherText, clearText) ->
                        secrets.put(cipherText, Optional.ofNullable(clearText).map(String::valueOf)));
        return new CacheContent(
                Optional.of(Instant.ofEpochMilli(json.getLong("savedMillis"))),
                new Snapshot(json.getLong("revision"), services, documents, refusals, retained, published),
                used,
                secrets,
                json.getString("tokenDigest", ""));
    }
}
