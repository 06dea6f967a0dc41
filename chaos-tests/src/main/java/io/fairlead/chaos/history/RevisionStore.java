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
final class RevisionStore
        implements Model<RevisionStore.State, RevisionStore.Input, RevisionStore.Answer>,
                Notation<RevisionStore.Input, RevisionStore.Answer> {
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
    record Answer(long revision, boolean done, Version found) {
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
        Version at(JsonNode key) {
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
    RevisionStore() {
        this(Map.of(), Long.MAX_VALUE);
    }

    private RevisionStore(Map<Long, Change> known, long lastSeen) {
        this.known = known;
        this.lastSeen = lastSeen;
    }

    /**
     * Returns a model that knows from the history which write created each revision. If two responses conflict, the
     * earlier one is trusted, so that the later one is reported as the violation.
     */
    @Override
    public RevisionStore knowing(List<Operation<Input, Answer>> history) {
        List<Operation<Input, Answer>> byAnswer = new ArrayList<>(history);
        byAnswer.sort(Comparator.comparingLong(Operation::returnedAt));
        Map<Long, Change> changes = new HashMap<>();
        long last = 0;
        for (Operation<Input, Answer> call : byAnswer) {
            Answer answer = call.output();
            if (answer == null) {
                continue;
            }
            last = Math.max(last, answer.revision());
            JsonNode key = call.input().key();
            if (call.input().function() != Function.GET && answer.done()) {
                changes.putIfAbsent(
                        answer.revision(), new Change(key, call.input().value()));
            } else if (answer.found().modified() > 0) {
                changes.putIfAbsent(
                        answer.found().modified(),
                        new Change(key, answer.found().value()));
            }
        }
        return new RevisionStore(changes, last);
    }

    @Override
    public State initial() {
        return new State(1, HashTreePMap.empty());
    }

    @Override
    public @Nullable State step(State state, Input input, @Nullable Answer answer) {
        Version there = state.at(input.key());
        boolean changes = switch (input.function()) {
            case GET -> false;
            case PUT -> true;
            case DELETE -> there.modified() > 0;
            case CAS -> there.modified() == input.modified();
        };
        long revision = changes ? state.revision() + 1 : state.revision();
        if (answer != null && !fits(answer, input, revision, changes, there)) {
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

    private static boolean fits(Answer answer, Input input, long revision, boolean changes, Version there) {
        return answer.revision() == revision
                && (input.function() == Function.GET ? answer.found().equals(there) : answer.done() == changes);
    }

    @Override
    public boolean isReadOnly(Input input, Answer output) {
        return isRead(input) || !output.done();
    }

    @Override
    public boolean isRead(Input input) {
        return input.function() == Function.GET;
    }

    @Override
    public Input input(JsonNode line) {
        Function function = Notation.oneOf(Function.class, line, "f");
        boolean writes = function == Function.PUT || function == Function.CAS;
        return new Input(
                function,
                Notation.required(line, "key"),
                writes ? Notation.required(line, "value") : NullNode.getInstance(),
                function == Function.CAS ? Notation.number(line, "modified") : 0);
    }

    @Override
    public Answer output(Input input, JsonNode line) {
        long revision = Notation.number(line, "revision");
        return switch (input.function()) {
            case GET -> {
                long modified = Notation.number(line, "modified");
                JsonNode value = modified == 0 ? NullNode.getInstance() : Notation.required(line, "value");
                yield new Answer(revision, true, new Version(value, modified));
            }
            case PUT -> new Answer(revision, true, Version.NONE);
            default -> new Answer(revision, Notation.flag(line, "done"), Version.NONE);
        };
    }
}
