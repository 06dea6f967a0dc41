package io.fairlead.raft.runtime;

import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Carries a joining member's request to the leader. It calls all addresses in parallel, so that a dead one delays
 * nothing, and follows redirects.
 *
 * <p><b>Threads:</b> the loop.
 */
final class JoinCalls {
    private final AdminContext context;
    private final String ownAddress;
    private final Supplier<Request> request;
    private final Map<String, Endpoint> endpoints = new TreeMap<>();
    private @Nullable Endpoint leader;
    private boolean sentToken;

    /** An address, with at most one call in progress. */
    private static final class Endpoint {
        final String address;

        @Nullable CompletableFuture<byte[]> call;
        /** When the call in progress times out, or when the next one is due. */
        long deadlineNanos = Long.MIN_VALUE;

        String status = "no reply";
        boolean isUnusable;

        Endpoint(String address) {
            this.address = address;
        }

        void cancelCall() {
            if (call != null) {
                call.cancel(false);
                call = null;
            }
        }
    }

    JoinCalls(AdminContext context, String ownAddress, List<String> addresses, Supplier<Request> request) {
        this.context = context;
        this.ownAddress = ownAddress;
        this.request = request;
        addresses.forEach(this::endpointAt);
        context.server.configuration().members().forEach(member -> endpointAt(member.address()));
    }

    private Endpoint endpointAt(String address) {
        Endpoint endpoint = endpoints.computeIfAbsent(address, Endpoint::new);
        if (address.equals(ownAddress)) {
            endpoint.isUnusable = true;
            endpoint.status = "this member's own address";
        }
        return endpoint;
    }

    /** Returns whether a leader may have acted on the request. */
    boolean hasSentToken() {
        return sentToken;
    }

    /** Returns whether further calls are pointless, because the leader or all addresses cannot accept them. */
    boolean isExhausted() {
        return (leader != null && leader.isUnusable)
                || endpoints.values().stream().allMatch(each -> each.isUnusable);
    }

    String describe() {
        return endpoints.values().stream()
                .map(endpoint -> endpoint.address + " (" + endpoint.status + ")")
                .collect(Collectors.joining(", "));
    }

    void cancel() {
        endpoints.values().forEach(Endpoint::cancelCall);
    }

    /** Starts the calls that are due, and returns the replies that have arrived. */
    List<Reply> advance(long now) {
        List<Reply> replies = new ArrayList<>();
        for (Endpoint endpoint : List.copyOf(endpoints.values())) {
            CompletableFuture<byte[]> call = endpoint.call;
            if (call != null && call.isDone()) {
                endpoint.call = null;
                endpoint.deadlineNanos = now + context.replyTimeout().toNanos() / 4;
                Reply reply = call.handle((bytes, failure) -> readReply(endpoint, bytes, failure))
                        .join()
                        .orElse(null);
                if (reply != null) {
                    replies.add(reply);
                    follow(endpoint, reply, now);
                }
            } else if (now >= endpoint.deadlineNanos && !endpoint.isUnusable) {
                startCall(endpoint, Token.NONE, now);
            }
        }
        return replies;
    }

    private static Optional<Reply> readReply(Endpoint endpoint, byte @Nullable [] bytes, @Nullable Throwable failure) {
        if (bytes != null && AdminMessage.decode(bytes) instanceof Reply reply) {
            endpoint.status = reply.reason();
            return Optional.of(reply);
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        endpoint.status = cause == null ? "malformed reply" : String.valueOf(cause.getMessage());
        endpoint.isUnusable =
                cause instanceof IllegalArgumentException || cause instanceof UnsupportedOperationException;
        return Optional.empty();
    }

    private void follow(Endpoint endpoint, Reply reply, long now) {
        if (reply.state() == State.NEEDS_TOKEN) {
            sentToken = true;
            startCall(endpoint, reply.token(), now);
        } else if (!reply.leaderAddress().isEmpty() && !reply.leaderAddress().equals(ownAddress)) {
            leader = endpointAt(reply.leaderAddress());
        }
    }

    private void startCall(Endpoint endpoint, Token token, long now) {
        endpoint.cancelCall();
        endpoint.deadlineNanos = now + context.config.requestTimeout().toNanos();
        byte[] bytes = request.get().withToken(token).encode();
        try {
            endpoint.call = context.group.host().transport().call(endpoint.address, context.group.groupId(), bytes);
        } catch (RuntimeException e) {
            endpoint.call = CompletableFuture.failedFuture(e);
        }
    }
}
