package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.adapter.nacos.ServiceSubscribers.Subscriber;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes changes to Nacos 1 clients over UDP between their polls. A datagram goes only to the source address of the
 * query, never to a host that the query names. The next poll makes up for a lost datagram.
 *
 * <p><b>Threads:</b> thread-safe.
 */
final class UdpPushService {
    private static final Logger LOG = LoggerFactory.getLogger(UdpPushService.class);
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Replica replica;
    private final ServiceSubscribers subscribers;

    /** Targets have no connection, so all of them share the memory of one client. */
    private final MemoryBudget.Account account;

    private final Map<Target, TargetState> targets = new ConcurrentHashMap<>();

    private record Target(ServiceQuery lookup, String host, int port, String user) {}

    private record TargetState(Subscriber subscriber, Runnable release, long lastQueryNanos) {}

    /** A datagram, and the result that it was made of. */
    private record Packet(List<byte[]> serviceInfo, ByteBuffer bytes) {}

    /** Subscribers with equal queries are served one after another, so they can share the compression. */
    private volatile @Nullable Packet lastPacket;

    UdpPushService(Replica replica, ServiceSubscribers subscribers) {
        this.replica = replica;
        this.subscribers = subscribers;
        this.account = replica.memory().open(MemoryBudget.Use.SUBSCRIPTIONS);
    }

    /** Starts or prolongs pushes. If a limit is reached, the client gets none, and relies on its polls. */
    void recordQuery(Caller caller, ServiceQuery lookup, String host, int port, String app, String agent) {
        ClientOwner owner = new ClientOwner(replica, caller);
        Target target = new Target(lookup, host, port, owner.user());
        TargetState known = targets.computeIfPresent(
                target, (same, before) -> new TargetState(before.subscriber, before.release, System.nanoTime()));
        if (known != null) {
            known.subscriber.owner.refresh(caller);
            return;
        }
        Runnable release;
        try {
            release = reserve(owner, lookup);
        } catch (LimitExceededException | ReplicaException e) {
            return;
        }
        String address = host + ":" + port;
        Subscriber subscriber =
                new Subscriber(lookup, address, owner, new ClientIdentity(address + "#true", app, agent)) {
                    @Override
                    void push(List<byte[]> serviceInfo) {
                        send(target, serviceInfo);
                    }
                };
        if (targets.putIfAbsent(target, new TargetState(subscriber, release, System.nanoTime())) == null) {
            subscribers.add(subscriber);
        } else {
            release.run();
        }
    }

    /** Reserves the memory of a subscription and counts it. Returns the action that undoes both. */
    private Runnable reserve(ClientOwner owner, ServiceQuery lookup) {
        long bytes = lookup.subscriptionBytes() + owner.heapBytes();
        Runnable uncount = owner.countWatch(lookup.service().range());
        try {
            account.reserve(bytes);
        } catch (LimitExceededException e) {
            uncount.run();
            throw e;
        }
        return () -> {
            uncount.run();
            account.release(bytes);
        };
    }

    void expireIdle() {
        targets.forEach((target, state) -> {
            if (System.nanoTime() - state.lastQueryNanos > IDLE_TIMEOUT_NANOS && targets.remove(target, state)) {
                subscribers.remove(state.subscriber);
                state.release.run();
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // the same rendering, not an equal one
    private ByteBuffer packetOf(List<byte[]> serviceInfo) {
        Packet last = lastPacket;
        if (last == null || last.serviceInfo != serviceInfo) {
            HttpBody body = HttpBody.of(Json.MAPPER
                    .createObjectNode()
                    .put("type", "dom")
                    .put("data", new String(NacosMessage.join(serviceInfo), UTF_8))
                    .put("lastRefTime", System.currentTimeMillis())
                    .toString());
            last = new Packet(
                    serviceInfo, ByteBuffer.wrap(body.isWorthCompressing() ? body.compressed() : body.plain()));
            lastPacket = last;
        }
        return last.bytes.duplicate();
    }

    private void send(Target target, List<byte[]> serviceInfo) {
        if (NacosLimits.UDP_PUSH.isExceededBy(
                serviceInfo.stream().mapToLong(part -> part.length).sum())) {
            return;
        }
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.configureBlocking(false);
            channel.send(packetOf(serviceInfo), new InetSocketAddress(target.host, target.port));
        } catch (IOException e) {
            LOG.debug("UDP push to Nacos client failed: host={}", target.host, e);
        }
    }
}
