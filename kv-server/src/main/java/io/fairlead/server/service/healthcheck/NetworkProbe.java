package io.fairlead.server.service.healthcheck;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.common.Failures;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckTarget;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegistryLimits;
import io.fairlead.server.service.registry.ServiceKey;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Probes over the network. A host name is resolved once for each connection, and the address that the filter has
 * allowed is the one that is connected to, which prevents DNS rebinding. Each probe has one connection at a time, and
 * closes it by its deadline.
 *
 * <p><b>Threads:</b> one calls it; the connections run on its own event loops.
 */
final class NetworkProbe implements InstanceProbe {
    private static final int MAX_REDIRECTS = 10;
    private static final int MAX_ADDRESSES = 4;

    private final ProbeAddressFilter filter;
    private final MemberAddressCache members;
    private final HostResolver resolver;
    private final ProbeConnector connector = new ProbeConnector();
    private final int capacity = RegistryLimits.probeCapacity();

    NetworkProbe(
            ProbeAddressFilter filter,
            Function<HostResolver, CompletableFuture<MemberAddresses>> members,
            HostResolver.Lookup lookup) {
        this.filter = filter;
        this.resolver = new HostResolver(lookup);
        this.members = new MemberAddressCache(() -> members.apply(resolver));
    }

    @Override
    public int capacity() {
        return capacity;
    }

    @Override
    public CompletionStage<ProbeResult> probe(Instance instance, CheckSpec check) {
        return members.get().thenCompose(known -> new Attempt(instance, check, known).run());
    }

    /** One probe, with its redirects. */
    private final class Attempt {
        private final Instance instance;
        private final CheckSpec check;
        private final MemberAddresses known;
        private final long deadlineNanos;

        /** Whether a client on this machine has registered the check of {@code localhost}. */
        private volatile boolean isOfThisMachine;

        private volatile boolean hasConnected;

        Attempt(Instance instance, CheckSpec check, MemberAddresses known) {
            this.instance = instance;
            this.check = check;
            this.known = known;
            deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(check.timeoutMillis());
        }

        CompletionStage<ProbeResult> run() {
            String what = switch (check.kind()) {
                case HTTP -> "HTTP " + HttpProbe.Request.methodOf(check) + " " + check.target();
                case GRPC -> "gRPC check " + check.target();
                default -> "TCP connect " + check.target();
            };
            return completedFuture(check).thenCompose(any -> send(target())).handle((result, failure) -> {
                if (failure == null) {
                    return new ProbeResult(result.status(), what + ": " + result.summary(), result.detail());
                }
                Throwable cause = Failures.unwrap(failure);
                if (cause instanceof NotProbedException notProbed) {
                    throw notProbed;
                }
                if (ProbeConnector.isLocalFailure(cause)) {
                    throw NotProbedException.unable(
                            "the member cannot open a connection: " + ProbeConnector.describe(cause));
                }
                String summary = what + ": " + ProbeConnector.describe(cause);
                return hasConnected
                        ? ProbeResult.critical(summary)
                        : ProbeResult.notConnected(summary, ProbeConnector.reachabilityAfter(cause));
            });
        }

        /** Earlier releases stored targets without validating them. */
        private CheckTarget target() {
            try {
                return CheckTarget.parse(check.kind(), check.target());
            } catch (IllegalArgumentException e) {
                throw NotProbedException.blocked(String.valueOf(e.getMessage()));
            }
        }

        private CompletionStage<ProbeResult> send(CheckTarget target) {
            CompletionStage<List<InetAddress>> addresses =
                    target.isLocalHost() ? resolveLocalHost(target) : resolveNamedHost(target.host());
            return addresses.thenCompose(found -> switch (check.kind()) {
                case HTTP -> sendHttp(HttpProbe.Request.of(check, target), found, 0);
                case GRPC ->
                    connect(target, found, check.tls(), check.tlsServerName())
                            .thenCompose(channel -> GrpcProbe.send(channel, target, check.tls(), deadlineNanos));
                default ->
                    connect(target, found, check.tls(), check.tlsServerName()).thenApply(channel -> {
                        var unused = channel.close();
                        return ProbeResult.passing("Success");
                    });
            });
        }

        private CompletionStage<List<InetAddress>> resolve(String host) {
            return resolver.resolve(ServiceKey.of(instance.key()), host, deadlineNanos - System.nanoTime());
        }

        /** Feature level 1 probed a Consul service at its own address, so its check may name a host that only it knows. */
        private CompletionStage<List<InetAddress>> resolveNamedHost(String host) {
            return resolve(host)
                    .thenCompose(found -> found.isEmpty()
                                    && !host.equals(instance.host())
                                    && instance.node() == null
                                    && instance.extras().containsKey(ConsulAttributes.TAGS)
                            ? resolve(instance.host())
                            : completedFuture(found));
        }

        /**
         * There is no agent on the client's host, so a loopback host stands for the address of that host. Behind a proxy
         * that address is the proxy's, so the instance's own comes next.
         */
        private CompletionStage<List<InetAddress>> resolveLocalHost(CheckTarget target) {
            if (check.localHost().isEmpty()) {
                return resolve(instance.host());
            }
            return resolve(check.localHost()).thenCompose(client -> {
                isOfThisMachine = client.stream().anyMatch(known::isLocal);
                String named = target.host().isEmpty() || target.host().equals("0.0.0.0") ? "127.0.0.1" : target.host();
                CompletionStage<List<InetAddress>> loopback =
                        isOfThisMachine ? resolve(named) : completedFuture(List.of());
                // With a listed loopback address, the operator has said that the instances run on this machine.
                boolean isOnlyHere = client.stream().anyMatch(one -> one.isLoopbackAddress() && filter.isListed(one));
                return loopback.thenCombine(
                        isOnlyHere ? loopback : resolve(instance.host()),
                        (here, own) -> Stream.of(client, here, own)
                                .flatMap(List::stream)
                                .distinct()
                                .toList());
            });
        }

        private CompletionStage<Channel> connect(
                CheckTarget target, List<InetAddress> addresses, boolean usesTls, String serverName) {
            List<InetSocketAddress> endpoints = addresses.stream()
                    .map(one -> new InetSocketAddress(one, target.port()))
                    .toList();
            List<InetSocketAddress> allowed = endpoints.stream()
                    .filter(one ->
                            filter.rejectionReason(one, known, isOfThisMachine).isEmpty())
                    .limit(MAX_ADDRESSES)
                    .toList();
            if (allowed.isEmpty()) {
                return CompletableFuture.failedFuture(
                        endpoints.isEmpty()
                                ? new IOException("no address was found for the host")
                                : NotProbedException.blocked(
                                        filter.rejectionReason(endpoints.get(0), known, isOfThisMachine)
                                                .orElseThrow()));
            }
            CompletionStage<Channel> connected = connector
                    .connect(allowed, deadlineNanos)
                    .thenApply(channel -> {
                        hasConnected = true;
                        return channel;
                    });
            String name = serverName.isEmpty() ? target.host() : serverName;
            return usesTls
                    ? connected.thenCompose(channel -> connector.secure(
                            channel, name, check.tlsSkipVerify(), check.kind() == CheckKind.GRPC, deadlineNanos))
                    : connected;
        }

        private CompletionStage<ProbeResult> sendHttp(
                HttpProbe.Request request, List<InetAddress> addresses, int redirects) {
            CheckTarget target = request.target();
            return connect(target, addresses, target.isHttps(), check.tlsServerName())
                    .thenCompose(channel -> {
                        // Otherwise any client could read pages that only the members can reach.
                        boolean readsBody = channel.remoteAddress() instanceof InetSocketAddress remote
                                && filter.isListed(remote.getAddress());
                        return HttpProbe.send(channel, request, readsBody ? HttpProbe.BODY_MILLIS : 0, deadlineNanos);
                    })
                    .thenCompose(response -> {
                        HttpProbe.Request next = check.disableRedirects() ? null : request.redirectedBy(response);
                        if (next == null) {
                            return completedFuture(response.toResult());
                        }
                        if (redirects + 1 == MAX_REDIRECTS) {
                            return completedFuture(
                                    ProbeResult.critical("stopped after " + MAX_REDIRECTS + " redirects"));
                        }
                        String host = next.target().host();
                        return host.equalsIgnoreCase(target.host())
                                ? sendHttp(next, addresses, redirects + 1)
                                : resolve(host).thenCompose(found -> sendHttp(next, found, redirects + 1));
                    });
        }
    }

    @Override
    public void close() {
        resolver.close();
        connector.close();
    }
}
