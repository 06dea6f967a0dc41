package io.fairlead.server.rpc;

import com.google.protobuf.Message;
import io.fairlead.server.common.Internal;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The registry of RPC methods, shared by all transports: gRPC, and JSON over HTTP.
 *
 * <p><b>Threads:</b> filled before the first call; read by any.
 */
public final class Rpcs {
    private final Map<String, Rpc> methods = new LinkedHashMap<>();
    private final Map<String, Integer> maxRequestBytes = new HashMap<>();
    private final Tracer tracer;
    private final ClientVersions unaryClients = new ClientVersions();
    private final ClientVersions streamingClients = new ClientVersions();

    /** Creates an empty registry without tracing. */
    public Rpcs() {
        this(Tracer.NONE);
    }

    /** Creates an empty registry whose calls are reported to {@code tracer}. */
    public Rpcs(Tracer tracer) {
        this.tracer = tracer;
    }

    /** Registers a unary method, named like {@code etcdserverpb.KV/Range}. */
    public <Q extends Message> void unary(String name, Q request, Message response, Unary<Q> method) {
        methods.put(name, new Rpc.UnaryRpc<>(name, request, response, method, new CallCounts(name), tracer));
    }

    /** Registers a streaming method, named like {@code etcdserverpb.Watch/Watch}. */
    public <Q extends Message> void streaming(String name, Q request, Message response, Streaming<Q> method) {
        methods.put(name, new Rpc.StreamingRpc<>(name, request, response, method, new CallCounts(name), tracer));
    }

    /** Gives a method its own limit for the size of a request, in place of the transport's. */
    public void setMaxRequestBytes(String name, int bytes) {
        maxRequestBytes.put(name, bytes);
    }

    /** Returns a method's own limit for the size of a request, or {@code usual} if it has none. */
    public int maxRequestBytes(String name, int usual) {
        return maxRequestBytes.getOrDefault(name, usual);
    }

    /** Returns the counts of unary or of streaming calls by client version. */
    @Internal
    public ClientVersions clientVersions(boolean isUnary) {
        return isUnary ? unaryClients : streamingClients;
    }

    /** Returns the method with this name, or null. */
    public @Nullable Rpc find(String name) {
        return methods.get(name);
    }

    /** All methods, in the order in which they were added. */
    public Collection<Rpc> all() {
        return Collections.unmodifiableCollection(methods.values());
    }

    /** Returns the error for a call of the unregistered method {@code name}. */
    public RpcError unknown(String name) {
        int slash = name.indexOf('/');
        String service = slash < 0 ? name : name.substring(0, slash);
        boolean isServiceKnown = methods.keySet().stream().anyMatch(known -> known.startsWith(service + "/"));
        return new RpcError(
                Code.UNIMPLEMENTED,
                isServiceKnown
                        ? "unknown method " + name.substring(slash + 1) + " for service " + service
                        : "unknown service " + service);
    }
}
