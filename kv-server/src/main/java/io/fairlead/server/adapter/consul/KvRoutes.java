package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.adapter.shared.WaitGuard;
import io.fairlead.server.api.http.BodyRenderer;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the key-value and transaction endpoints, {@code /v1/kv} and {@code /v1/txn}. */
record KvRoutes(KvTxnExecutor keys, KvLayout names, BlockingReads reads, Function<WebRequest, CatalogTxn> catalogTxns) {
    private static final String NO_SESSION = "invalid session";
    private static final int MAX_QUOTED_VERB = 100;
    private static final Set<String> OPERATION_FIELDS =
            UnsupportedInput.normalized("Verb Key Value Flags Index Session");

    void addTo(ConsulRouter routes) {
        String path = "/kv/{key*}";
        routes.add("GET", path, this::get)
                .add("PUT", path, this::put)
                .add("DELETE", path, this::delete)
                .addJson("PUT", "/txn", this::transact);
    }

    private static String key(WebRequest request) {
        String key = request.parameter("key");
        if (key.startsWith("/")) {
            throw new WebException(400, "Invalid key. Key must not begin with a '/': " + key);
        }
        return key;
    }

    private static boolean hasParameter(RequestFields query, String name) {
        return query.get(name) != null;
    }

    // ------------------------------------------------------------------------------------------------ reading

    private CompletionStage<WebResponse> get(WebRequest request) {
        RequestFields query = request.query();
        String key = key(request);
        boolean isPrefix = hasParameter(query, "recurse") || hasParameter(query, "keys");
        if (key.isEmpty() && !isPrefix) {
            throw new WebException(400, "Missing key name");
        }
        List<KvOperation> operations =
                List.of(new KvOperation(isPrefix ? "get-tree" : "get", key, ByteString.EMPTY, 0, 0, ""));
        return reads.respond(
                request,
                keys.requiredPermissions(operations),
                new WaitGuard.Scope(
                        names.requestedRange(key, isPrefix), rights -> names.watchedRanges(key, isPrefix, rights)),
                (store, empty, rights) -> isPrefix
                        ? findTree(store, empty, rights, query, key)
                        : findKey(
                                store,
                                empty.read(
                                        store, ConsulKvSnapshot.requiredRanges(names, operations, rights), any -> {}),
                                rights,
                                request,
                                key));
    }

    private BlockingReads.IndexedResponse findKey(
            KvStore store, ConsulKvSnapshot snapshot, Rights rights, WebRequest request, String name) {
        KeyState key = snapshot.key(name);
        // Clients use the ModifyIndex and the index of a key in place of each other. After the end of a lock's session,
        // the ModifyIndex is below the revision of that change, so it cannot be compared with a higher index.
        boolean hasLostHolder = key.modifyIndex != snapshot.modRevision(names.storeKey(name));
        boolean isModifyIndex = hasLostHolder
                ? BlockingQueryOptions.of(request).index() <= key.modifyIndex
                : key.exists() && (key.lockIndex == 0 || key.session != null);
        WebResponse response;
        if (!key.exists()) {
            response = WebResponse.empty(404);
        } else if (hasParameter(request.query(), "raw")) {
            response = WebResponse.of(200, "text/plain; charset=utf-8", HttpBody.of(key.value.toByteArray()))
                    .withHeader("x-content-type-options", "nosniff")
                    .withHeader("content-security-policy", "sandbox");
        } else {
            response = entriesResponse(Stream.of(key), BodyRenderer::toWholeBody);
        }
        return new BlockingReads.IndexedResponse(
                response, isModifyIndex ? key.modifyIndex : store.lastChange(names.watchedRanges(name, false, rights)));
    }

    private BlockingReads.IndexedResponse findTree(
            KvStore store, ConsulKvSnapshot empty, Rights rights, RequestFields query, String prefix) {
        boolean isKeysOnly = hasParameter(query, "keys");
        KvTreeReader tree = new KvTreeReader(store, names, empty, prefix, rights, isKeysOnly);
        WebResponse response;
        if (!tree.hasNext() && !(isKeysOnly && prefix.isEmpty())) {
            response = WebResponse.empty(404);
        } else if (isKeysOnly) {
            String separator = separator(query);
            ConsulResponses.check(ConsulLimits.SEPARATOR, separator.length());
            Stream<String> found = JsonStream.untilNull(() -> tree.nextName(separator));
            response = ConsulResponses.json(JsonStream.array(found, JsonGenerator::writeString));
        } else {
            response = entriesResponse(JsonStream.untilNull(tree::nextKey), BodyRenderer::toBody);
        }
        return new BlockingReads.IndexedResponse(
                ConsulResponses.markFiltered(!names.mayReadTree(prefix, rights), rights, response),
                store.lastChange(names.watchedRanges(prefix, true, rights)));
    }

    private static WebResponse entriesResponse(Stream<KeyState> keys, Function<BodyRenderer, HttpBody> toBody) {
        JsonStream entries = JsonStream.of(JsonStream.array(keys, (json, key) -> writeEntry(json, key, true, 0)));
        return WebResponse.of(200, WebResponse.JSON, toBody.apply(entries.renderer()));
    }

    /** Some clients misspell the parameter, and Consul accepts both spellings. */
    private static String separator(RequestFields query) {
        String separator = query.get("separator") == null ? query.get("seperator") : query.get("separator");
        return separator == null ? "" : separator;
    }

    /** Writes a key as an API entry. Pending indexes are replaced by the commit revision. */
    private static void writeEntry(JsonGenerator json, KeyState key, boolean hasValue, long commitRevision)
            throws IOException {
        json.writeStartObject();
        json.writeNumberField("LockIndex", key.lockIndex);
        json.writeStringField("Key", key.key);
        json.writeNumberField("Flags", new BigInteger(Long.toUnsignedString(key.flags)));
        if (hasValue && !key.value.isEmpty()) {
            json.writeBinaryField("Value", key.value.toByteArray());
        } else {
            json.writeNullField("Value");
        }
        if (key.session != null) {
            json.writeStringField("Session", key.session);
        }
        json.writeNumberField("CreateIndex", key.createIndex == KeyState.PENDING ? commitRevision : key.createIndex);
        json.writeNumberField("ModifyIndex", key.modifyIndex == KeyState.PENDING ? commitRevision : key.modifyIndex);
        json.writeEndObject();
    }

    // ------------------------------------------------------------------------------------------------ writing

    private CompletionStage<WebResponse> put(WebRequest request) {
        RequestFields query = request.query();
        String key = key(request);
        if (key.isEmpty()) {
            throw new WebException(400, "Missing key name");
        }
        byte[] value = request.body().plain();
        if (ConsulLimits.VALUE.isExceededBy(value.length)) {
            throw new WebException(
                    413,
                    "Request body(" + value.length + " bytes) too large, max size: " + ConsulLimits.VALUE.max()
                            + " bytes.");
        }
        List<String> modes = Stream.of("cas", "acquire", "release")
                .filter(mode -> hasParameter(query, mode))
                .toList();
        if (modes.size() > 1) {
            throw new WebException(400, "Conflicting flags: " + String.join(", ", modes));
        }
        String mode = modes.isEmpty() ? "" : modes.get(0);
        String verb = switch (mode) {
            case "cas" -> "cas";
            case "acquire" -> "lock";
            case "release" -> "unlock";
            default -> "set";
        };
        String session = verb.equals("lock") || verb.equals("unlock")
                ? query.find(mode).orElseThrow(() -> new WebException(400, "missing session"))
                : "";
        return keys.write(
                        request.caller(),
                        List.of(new KvOperation(
                                verb,
                                key,
                                ByteString.copyFrom(value),
                                parseUnsigned(query, "flags"),
                                mode.equals("cas") ? parseUnsigned(query, "cas") : 0,
                                session)))
                .thenApply(KvRoutes::writeResponse);
    }

    /** A failed condition returns {@code false} and is not an error. An invalid session is an error. */
    private static WebResponse writeResponse(KvTxnResult outcome) {
        outcome.failures().stream()
                .filter(failure -> failure.message().startsWith(NO_SESSION))
                .findFirst()
                .ifPresent(failure -> {
                    throw new WebException(500, failure.message());
                });
        return ConsulResponses.ofBoolean(!outcome.isFailed());
    }

    private static long parseUnsigned(RequestFields query, String name) {
        String text = query.get(name);
        // An empty cas must not become 0, which has a meaning.
        return text == null || (text.isEmpty() && name.equals("flags")) ? 0 : parseUnsigned(name, text);
    }

    private static long parseUnsigned(String name, String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw new WebException(400, "Invalid value for " + name + ": '" + text + "'");
        }
    }

    private CompletionStage<WebResponse> delete(WebRequest request) {
        RequestFields query = request.query();
        boolean isTree = hasParameter(query, "recurse");
        if (isTree && hasParameter(query, "cas")) {
            throw new WebException(400, "Conflicting flags: recurse, cas");
        }
        String key = key(request);
        if (key.isEmpty() && !isTree) {
            throw new WebException(400, "Missing key name");
        }
        String verb = isTree ? "delete-tree" : hasParameter(query, "cas") ? "delete-cas" : "delete";
        KvOperation operation = new KvOperation(verb, key, ByteString.EMPTY, 0, parseUnsigned(query, "cas"), "");
        return keys.write(request.caller(), List.of(operation)).thenApply(KvRoutes::writeResponse);
    }

    // ------------------------------------------------------------------------------------------------ transactions

    private CompletionStage<WebResponse> transact(WebRequest request, JsonBody json) {
        if (!json.json().isArray() && !json.json().isNull()) {
            throw new WebException(400, "Failed to parse body: expected a JSON array of operations");
        }
        List<JsonBody> body = json.elements();
        if (ConsulLimits.OPERATIONS.isExceededBy(body.size())) {
            throw new WebException(
                    413,
                    "Transaction contains too many operations (" + body.size() + " > " + ConsulLimits.OPERATIONS.max()
                            + ")");
        }
        List<KvOperation> operations = new ArrayList<>();
        List<KvTxnResult.Failure> invalid = new ArrayList<>();
        CatalogTxn catalog = catalogTxns.apply(request);
        for (int position = 0; position < body.size(); position++) {
            JsonBody one = body.get(position);
            UnsupportedInput.refuse(one, "Session");
            if (!one.get("KV").isPresent()) {
                if (catalog.add(position, one)) {
                    continue;
                }
                throw new WebException(400, "each operation of a transaction must have KV, Node, Service or Check");
            }
            ConsulNamespaces.refuse(request);
            ConsulNamespaces.refuse(one);
            ConsulNamespaces.refuse(one.get("KV"));
            UnsupportedInput.checkOthers(one.get("KV"), OPERATION_FIELDS);
            KvOperation operation = parseOperation(one.get("KV").get("Verb").text(), one.get("KV"));
            if (operation.key().isEmpty() && !operation.isTreeOperation()) {
                invalid.add(new KvTxnResult.Failure(operations.size(), "Must provide key"));
            } else if (!KvOperation.VERBS.contains(operation.verb())) {
                String verb = operation
                        .verb()
                        .substring(0, Math.min(MAX_QUOTED_VERB, operation.verb().length()));
                invalid.add(new KvTxnResult.Failure(operations.size(), "unknown KV verb \"" + verb + "\""));
            }
            operations.add(operation);
        }
        if (!invalid.isEmpty()) {
            return txnResponse(new KvTxnResult(List.of(), invalid, 0, true), catalog, CatalogTxn.Outcome.NONE, null)
                    .toFuture();
        }
        Replica replica = reads.replica();
        boolean isReadOnly = operations.stream().allMatch(KvOperation::isRead) && catalog.isReadOnly();
        Freshness freshness = isReadOnly && catalog.isEmpty() && replica.hasCaughtUp()
                ? BlockingQueryOptions.of(request).freshness(replica)
                : Freshness.LINEARIZABLE;
        BiFunction<KvTxnResult, CatalogTxn.Outcome, WebResponse> render = (outcome, ofCatalog) ->
                txnResponse(outcome, catalog, ofCatalog, isReadOnly ? QueryMeta.of(replica, freshness) : null);
        return (catalog.isEmpty()
                        ? keys.transact(
                                request.caller(),
                                operations,
                                freshness,
                                outcome -> render.apply(outcome, CatalogTxn.Outcome.NONE))
                        : keys.transact(request.caller(), operations, catalog, render))
                .thenApply(response -> {
                    Rights rights = replica.rights(request.caller());
                    boolean isFiltered = operations.stream()
                            .anyMatch(one -> one.readsTree() && !names.mayReadTree(one.key(), rights));
                    return ConsulResponses.markFiltered(isFiltered, rights, response);
                });
    }

    static KvOperation parseOperation(String verb, JsonBody body) {
        byte[] value;
        try {
            value = Base64.getDecoder().decode(body.get("Value").text());
        } catch (IllegalArgumentException e) {
            throw new WebException(
                    400,
                    "Failed to parse body: the value of \"" + body.get("Key").text() + "\" is not valid base64");
        }
        if (ConsulLimits.VALUE.isExceededBy(value.length)) {
            throw new WebException(413, "Value for key \"" + body.get("Key").text() + "\" is too large");
        }
        return new KvOperation(
                verb,
                body.get("Key").text(),
                ByteString.copyFrom(value),
                unsignedOrZero(body.get("Flags")),
                unsignedOrZero(body.get("Index")),
                body.get("Session").text());
    }

    private static long unsignedOrZero(JsonBody body) {
        return body.isPresent() ? parseUnsigned("a number", body.json().asText()) : 0;
    }

    /** Renders the outcome. {@code meta} is null unless the transaction only reads. */
    private static WebResponse txnResponse(
            KvTxnResult outcome, CatalogTxn catalog, CatalogTxn.Outcome ofCatalog, @Nullable QueryMeta meta) {
        SortedMap<Integer, String> failures = new TreeMap<>(ofCatalog.failures());
        outcome.failures()
                .forEach(one -> failures.put(catalog.positionOfKeyOperation(one.operationIndex()), one.message()));
        ArrayNode errors = Json.MAPPER.createArrayNode();
        failures.forEach(
                (position, what) -> errors.addObject().put("OpIndex", position).put("What", what));
        Stream<Map.Entry<Integer, JsonStream.Part>> ofKeys = outcome.results().stream()
                .map(result -> Map.entry(catalog.positionOfKeyOperation(result.operationIndex()), json -> {
                    json.writeStartObject();
                    json.writeFieldName("KV");
                    writeEntry(json, result.key(), result.hasValue(), outcome.revision());
                    for (String other : List.of("Node", "Service", "Check")) {
                        json.writeNullField(other);
                    }
                    json.writeEndObject();
                }));
        Stream<Map.Entry<Integer, JsonStream.Part>> others = ofCatalog.resultsAt(outcome.revision()).entrySet().stream()
                .map(result -> Map.entry(result.getKey(), json -> json.writeTree(result.getValue())));
        Stream<JsonStream.Part> results = !errors.isEmpty()
                ? Stream.of(JsonGenerator::writeNull)
                : JsonStream.array(
                        catalog.isEmpty()
                                ? ofKeys
                                : Stream.concat(ofKeys, others).sorted(Map.Entry.comparingByKey()),
                        (json, result) -> result.getValue().writeTo(json));
        JsonStream whole = JsonStream.of(JsonStream.between(
                json -> {
                    json.writeStartObject();
                    json.writeFieldName("Results");
                },
                results,
                json -> {
                    json.writeObjectField("Errors", errors.isEmpty() ? null : errors);
                    if (meta != null) {
                        json.writeNumberField("Index", 0);
                        json.writeNumberField("LastContact", TimeUnit.MILLISECONDS.toNanos(meta.lastContactMillis()));
                        json.writeBooleanField("KnownLeader", meta.knowsLeader());
                        json.writeStringField("ConsistencyLevel", "");
                    }
                    json.writeEndObject();
                }));
        WebResponse response = WebResponse.of(
                errors.isEmpty() ? 200 : 409,
                WebResponse.JSON,
                outcome.isReserved()
                        ? whole.renderer().toWholeBody()
                        : whole.renderer().toBody());
        return meta == null ? response : meta.addTo(response);
    }
}
