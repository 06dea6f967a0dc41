package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.fairlead.chaos.history.LeaseFormat.Input;
import java.util.HashSet;
import java.util.Set;

/** The history file format for leases and registry instances, which both expire unless they are renewed. */
final class LeaseFormat implements HistoryFormat<Input, Set<JsonNode>> {
    /** The operations of the lease model. */
    enum Function {
        /** Grants a lease, or registers an instance. */
        GRANT,
        /** Restarts the lease's TTL. */
        RENEW,
        /** Revokes a lease, or deregisters an instance. */
        REVOKE,
        /** Returns whether a lease exists. */
        GET,
        /** Lists the existing leases. */
        LIST
    }

    /**
     * A lease request.
     *
     * @param lease the lease ID, or JSON null for {@link Function#LIST}
     * @param ttl the TTL of a {@link Function#GRANT}, in the unit of the file's timestamps
     * @param grace how long the granted lease may remain visible after its TTL, or -1 for no limit
     */
    record Input(Function function, JsonNode lease, long ttl, long grace) {
        @Override
        public String toString() {
            return switch (function) {
                case GRANT -> "grant(" + lease + ", ttl " + ttl + ")";
                case RENEW -> "renew(" + lease + ")";
                case REVOKE -> "revoke(" + lease + ")";
                case GET -> "get(" + lease + ")";
                case LIST -> "list()";
            };
        }
    }

    @Override
    public Input parseRequest(JsonNode line) {
        Function function = HistoryFormat.requireEnum(Function.class, line, "f");
        JsonNode lease = function == Function.LIST ? NullNode.getInstance() : HistoryFormat.requireField(line, "lease");
        HistoryFormat.requireField(line, "time");
        if (function != Function.GRANT) {
            return new Input(function, lease, 0, -1);
        }
        long ttl = HistoryFormat.requireLong(line, "ttl");
        long grace = line.has("grace") ? HistoryFormat.requireLong(line, "grace") : -1;
        if (ttl < 1 || ttl > Long.MAX_VALUE / 4 || grace > Long.MAX_VALUE / 4) {
            throw new IllegalArgumentException("value out of range: \"ttl\" is " + ttl + ", \"grace\" is " + grace);
        }
        return new Input(function, lease, ttl, grace);
    }

    /** Returns the leases that the response reports as existing. */
    @Override
    public Set<JsonNode> parseResponse(Input input, JsonNode line) {
        HistoryFormat.requireField(line, "time");
        Set<JsonNode> alive = new HashSet<>();
        if (input.function() == Function.LIST) {
            JsonNode listed = HistoryFormat.requireField(line, "alive");
            if (!listed.isArray()) {
                throw new IllegalArgumentException("\"alive\" is not a list: " + listed);
            }
            listed.forEach(alive::add);
        } else if (responseShowsLiveLease(input.function(), line)) {
            alive.add(input.lease());
        }
        return alive;
    }

    private static boolean responseShowsLiveLease(Function function, JsonNode line) {
        return switch (function) {
            case GET -> HistoryFormat.requireBoolean(line, "alive");
            case RENEW -> !line.has("done") || HistoryFormat.requireBoolean(line, "done");
            default -> function == Function.GRANT;
        };
    }
}
