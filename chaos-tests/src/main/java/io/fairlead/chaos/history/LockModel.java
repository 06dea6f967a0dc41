package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.fairlead.chaos.check.Model;
import org.jspecify.annotations.Nullable;

/**
 * A model of exclusive locks. An acquisition may return a fencing token, which must be greater than all earlier tokens.
 * The token lets a protected resource reject an owner that has lost the lock without knowing it.
 */
final class LockModel
        implements Model<LockModel.State, LockModel.Input, LockModel.Response>,
                HistoryFormat<LockModel.Input, LockModel.Response> {
    /** The operations of the lock model. */
    enum Function {
        ACQUIRE,
        RELEASE
    }

    /** A request to acquire or release a lock. */
    record Input(Function function, JsonNode key, JsonNode owner) {
        @Override
        public String toString() {
            return (function == Function.ACQUIRE ? "acquire(" : "release(") + (key.isNull() ? "" : key + ", ")
                    + "owner " + owner + ")";
        }
    }

    /**
     * The response to a lock request.
     *
     * @param done false if another owner held the lock
     * @param fence the fencing token, or 0 if the response has none
     */
    record Response(boolean done, long fence) {
        @Override
        public String toString() {
            return (done ? "done" : "not done") + (fence > 0 ? ", fence " + fence : "");
        }
    }

    /**
     * The state of one lock.
     *
     * @param holder the owner, or JSON null if the lock is free
     * @param fence the greatest fencing token returned so far
     */
    record State(JsonNode holder, long fence) {
        @Override
        public String toString() {
            return holder.isNull() ? "free" : "held by " + holder;
        }
    }

    @Override
    public State initial() {
        return new State(NullNode.getInstance(), 0);
    }

    @Override
    public @Nullable State step(State state, Input input, @Nullable Response response) {
        boolean acquires = input.function() == Function.ACQUIRE;
        boolean canSucceed = acquires ? state.holder().isNull() : state.holder().equals(input.owner());
        if (response != null && response.done() != canSucceed) {
            return null;
        }
        if (!canSucceed) {
            return state;
        }
        long fence = response == null ? 0 : response.fence();
        if (fence > 0 && fence <= state.fence()) {
            return null;
        }
        return new State(acquires ? input.owner() : NullNode.getInstance(), Math.max(fence, state.fence()));
    }

    @Override
    public Object partition(Input input) {
        return input.key();
    }

    @Override
    public boolean isReadOnly(Input input, Response output) {
        return !output.done();
    }

    @Override
    public Input parseRequest(JsonNode line) {
        JsonNode key = line.has("key") ? line.get("key") : NullNode.getInstance();
        JsonNode owner = line.has("owner") ? line.get("owner") : HistoryFormat.requireField(line, "process");
        if (owner.isNull()) {
            throw new IllegalArgumentException("\"owner\" is null");
        }
        return new Input(HistoryFormat.requireEnum(Function.class, line, "f"), key, owner);
    }

    @Override
    public Response parseResponse(Input input, JsonNode line) {
        long fence = line.has("fence") ? HistoryFormat.requireLong(line, "fence") : 0;
        if (fence < 0) {
            throw new IllegalArgumentException("\"fence\" is " + fence + ", must be greater than 0");
        }
        return new Response(!line.has("done") || HistoryFormat.requireBoolean(line, "done"), fence);
    }
}
