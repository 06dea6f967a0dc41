package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.fairlead.chaos.check.Model;
import io.fairlead.chaos.check.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A model of a key-value store with revisions, like etcd. A new store is at revision 1, each change increments the
 * revision, and each response carries the current revision. The responses therefore reveal the order of the changes,
 * and little search is needed.
 */
final class RevisionStoreModel
        implements Model<RevisionStoreModel.State, RevisionStoreModel.Input, RevisionStoreModel.Response>,
                HistoryFormat<RevisionStoreModel.Input, RevisionStoreModel.Response> {
    private final Map<Long, Change> known;
    private final long lastSeen;

    /** The operations of the store model. */
    enum Function {
        /** Returns the key's value and its modification revision. */
        GET,
        /** Sets the key's value. */
        PUT,
        /** Deletes the key, and returns whether it existed. */
        DELETE,
        /**
         * Sets the value if the key has the given modification revision (0 for a missing key), and returns whether it
         * did.
         */
        CAS
    }

    /**
     * A request to the store.
     *
     * @param value the value to write, or JSON null if the operation has none
     * @param modified the modification revision that a {@link Function#CAS} expects
     */
    record Input(Function function, JsonNode key, JsonNode value, long modified) {
        @Override
        public String toString() {
            return switch (function) {
                case GET -> "get(" + key + ")";
                case PUT -> "put(" + key + ", " + value + ")";
                case DELETE -> "delete(" + key + ")";
                case CAS -> "cas(" + key + ", written at " + modified + " => " + value + ")";
            };
        }
    }

    /**
     * A response from the store.
     *
     * @param revision the store's revision after the call
     * @param done false if a delete found no key or a comparison failed
     * @param found the version that a {@link Function#GET} returned
     */
    record Response(long revision, boolean done, Version found) {
        @Override
        public String toString() {
            return (found.equals(Version.NONE) ? (done ? "done" : "not done") : found) + " at revision " + revision;
        }
    }

    /**
     * One version of a key.
     *
     * @param modified the modification revision, or 0 if the key does not exist
     */
    record Version(JsonNode value, long modified) {
        static final Version NONE = new Version(NullNode.getInstance(), 0);

        @Override
        public String toString() {
            return value + " written at " + modified;
        }
    }

    /** The key and value that a revision wrote. The value is JSON null for a deletion. */
    private record Change(JsonNode key, JsonNode value) {}

    /** The store's revision and contents. */
    record State(long revision, PMap<JsonNode, Version> content) {
        Version versionOf(JsonNode key) {
            return content.getOrDefault(key, Version.NONE);
        }

        /**
         * Hashes only the revision. States with the same revision are almost always equal, so hashing the contents
         * would cost more than the rare collisions.
         */
        @Override
        public int hashCode() {
            return Long.hashCode(revision);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other
                    || (other instanceof State state && revision == state.revision && content.equals(state.content));
        }

        @Override
        public String toString() {
            return "revision " + revision;
        }
    }

    /** Creates a model that has no hints about which write created which revision. */
    RevisionStoreModel() {
        this(Map.of(), Long.MAX_VALUE);
    }

    private RevisionStoreModel(Map<Long, Change> known, long lastSeen) {
        this.known = known;
        this.lastSeen = lastSeen;
    }

    /**
     * Returns a model that knows from the history which write created each revision. If two responses conflict, the
     * earlier one is trusted, so that the later one is reported as the violation.
     */
    @Override
    public RevisionStoreModel specializeFor(List<Operation<Input, Response>> history) {
        List<Operation<Input, Response>> byResponseTime = new ArrayList<>(history);
        byResponseTime.sort(Comparator.comparingLong(Operation::returnedAt));
        Map<Long, Change> changes = new HashMap<>();
        long last = 0;
        for (Operation<Input, Response> call : byResponseTime) {
            Response response = call.output();
            if (response == null) {
                continue;
            }
            last = Math.max(last, response.revision());
            JsonNode key = call.input().key();
            if (call.input().function() != Function.GET && response.done()) {
                changes.putIfAbsent(
                        response.revision(), new Change(key, call.input().value()));
            } else if (response.found().modified() > 0) {
                changes.putIfAbsent(
                        response.found().modified(),
                        new Change(key, response.found().value()));
            }
        }
        return new RevisionStoreModel(changes, last);
    }

    @Override
    public State initial() {
        return new State(1, HashTreePMap.empty());
    }

    @Override
    public @Nullable State step(State state, Input input, @Nullable Response response) {
        Version current = state.versionOf(input.key());
        boolean changes = switch (input.function()) {
            case GET -> false;
            case PUT -> true;
            case DELETE -> current.modified() > 0;
            case CAS -> current.modified() == input.modified();
        };
        long revision = changes ? state.revision() + 1 : state.revision();
        if (response != null && !matchesResponse(response, input, revision, changes, current)) {
            return null;
        }
        if (!changes) {
            return state;
        }
        if (revision > lastSeen) {
            // No response observed a revision this high, so a write with an unknown outcome need not be placed here.
            return null;
        }
        Change expected = known.get(revision);
        if (expected != null
                && !(expected.key().equals(input.key()) && expected.value().equals(input.value()))) {
            return null;
        }
        return new State(
                revision,
                input.function() == Function.DELETE
                        ? state.content().minus(input.key())
                        : state.content().plus(input.key(), new Version(input.value(), revision)));
    }

    private static boolean matchesResponse(
            Response response, Input input, long revision, boolean changes, Version current) {
        return response.revision() == revision
                && (input.function() == Function.GET ? response.found().equals(current) : response.done() == changes);
    }

    @Override
    public boolean isReadOnly(Input input, Response output) {
        return isRead(input) || !output.done();
    }

    @Override
    public boolean isRead(Input input) {
        return input.function() == Function.GET;
    }

    @Override
    public Input parseRequest(JsonNode line) {
        Function function = HistoryFormat.requireEnum(Function.class, line, "f");
        boolean writes = function == Function.PUT || function == Function.CAS;
        return new Input(
                function,
                HistoryFormat.requireField(line, "key"),
                writes ? HistoryFormat.requireField(line, "value") : NullNode.getInstance(),
                function == Function.CAS ? HistoryFormat.requireLong(line, "modified") : 0);
    }

    @Override
    public Response parseResponse(Input input, JsonNode line) {
        long revision = HistoryFormat.requireLong(line, "revision");
        return switch (input.function()) {
            case GET -> {
                long modified = HistoryFormat.requireLong(line, "modified");
                JsonNode value = modified == 0 ? NullNode.getInstance() : HistoryFormat.requireField(line, "value");
                yield new Response(revision, true, new Version(value, modified));
            }
            case PUT -> new Response(revision, true, Version.NONE);
            default -> new Response(revision, HistoryFormat.requireBoolean(line, "done"), Version.NONE);
        };
    }
}
