package io.fairlead.cli.kvctl.bridge.connector;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.Finding;
import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.InstanceStore;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.zookeeper.ServiceZnodes;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The instances that Curator and Dubbo have registered in ZooKeeper. A copy is an ephemeral znode whose name has its mark,
 * because plain Curator has no metadata. A changed copy is therefore a new znode, which exists before the old one goes.
 */
final class ZooKeeperServices implements InstanceStore {
    private static final Pattern COPY_NAME = Pattern.compile(Copies.MARK + "_([^_]+)_(\\p{XDigit}+)_\\w+");

    /** A parsed znode, which has an instance, a problem, or both. */
    private record Parsed(
            @Nullable Registration registration, @Nullable Finding problem, Optional<Boolean> readsSpringPayload) {}

    private final ZooKeeperSession session;
    private final String servicesPath;
    private final String springPayload;
    private final String group;
    private final Duration ttl;
    private final ServiceZnodes codec;
    private final ZnodeCache<Parsed> cache;
    private volatile long sessionId;
    private volatile boolean hasSpringPayload;

    ZooKeeperServices(ZooKeeperSession session, String servicesPath, String springPayload, String group, Duration ttl) {
        this.session = session;
        this.servicesPath = servicesPath;
        this.springPayload = springPayload;
        this.group = group;
        this.ttl = ttl;
        codec = new ServiceZnodes(servicesPath);
        cache = new ZnodeCache<>(session, this::parse);
        hasSpringPayload = springPayload.equals("always");
    }

    @Override
    public Listing read() {
        long before = sessionId;
        sessionId = cache.refresh();
        List<Parsed> znodes = Stream.concat(
                        cache.children(servicesPath).stream(),
                        cache.children("/dubbo").stream().map(type -> type + "/providers"))
                .flatMap(parent -> cache.children(parent).stream())
                .flatMap(path -> cache.value(path).stream())
                .toList();
        Set<Boolean> readers = znodes.stream()
                .flatMap(one -> one.readsSpringPayload().stream())
                .collect(Collectors.toSet());
        if (springPayload.equals("auto") && !readers.isEmpty()) {
            hasSpringPayload = !readers.contains(false);
        }
        List<Finding> findings = new ArrayList<>(znodes.stream()
                .flatMap(one -> Stream.ofNullable(one.problem()))
                .distinct()
                .toList());
        int grantedMillis = session.call(ZooKeeper::getSessionTimeout);
        if (grantedMillis < ttl.toMillis()) {
            findings.add(new Finding(
                    Kind.NOTE,
                    "--copy-ttl",
                    "copies in ZooKeeper outlast the bridge by only " + grantedMillis / 1000
                            + " s; raise its maxSessionTimeout"));
        }
        // A ZooKeeper that still has our session has not been wiped.
        return new Listing(
                znodes.stream()
                        .flatMap(one -> Stream.ofNullable(one.registration()))
                        .map(this::checkPayload)
                        .toList(),
                sessionId == before,
                findings);
    }

    private Parsed parse(String path, ByteString data, Stat stat) {
        String subject = "znodes in " + TreePaths.parent(path);
        try {
            InstanceBuilder builder =
                    codec.toInstance(path, data).toBuilder().group(group).extras(Map.of());
            Matcher name = COPY_NAME.matcher(TreePaths.lastSegment(path));
            if (name.matches()) {
                builder.metadata(Map.of(Copies.ORIGIN, name.group(1), Copies.MARK, name.group(2)));
            }
            Optional<Boolean> readsSpring = name.matches() || path.startsWith("/dubbo/")
                    ? Optional.empty()
                    : ServiceZnodes.readsSpringPayload(data);
            boolean hasOwnPayload = !readsSpring.orElse(true)
                    && Json.MAPPER.readTree(data.newInput()).hasNonNull("payload");
            return new Parsed(
                    new Registration(builder.build(), path, stat.getVersion(), stat.getEphemeralOwner() == sessionId),
                    hasOwnPayload
                            ? new Finding(
                                    Kind.NOT_COPIED, subject, "their copies lack the application's own Curator payload")
                            : null,
                    readsSpring);
        } catch (IllegalArgumentException | LimitExceededException | IOException e) {
            return new Parsed(
                    null,
                    new Finding(Kind.NOT_COPIED, subject, "not an instance: " + e.getMessage()),
                    Optional.empty());
        }
    }

    /** Has a copy written again if the clients now need the other payload. */
    private Registration checkPayload(Registration one) {
        return one.isRenewable()
                        && one.location().endsWith(payloadSuffix(!hasSpringPayload))
                        && !one.location().startsWith("/dubbo/")
                ? new Registration(one.instance(), one.location(), one.version(), false)
                : one;
    }

    private static String payloadSuffix(boolean isSpring) {
        return isSpring ? "_spring" : "_plain";
    }

    @Override
    public void put(Instance copy, @Nullable Registration previous) {
        String id = String.join(
                        "_",
                        Copies.MARK,
                        copy.metadata().get(Copies.ORIGIN),
                        Copies.markOf(copy),
                        Long.toHexString(sessionId))
                + payloadSuffix(hasSpringPayload);
        Map.Entry<String, ByteString> znode = codec.toZnode(
                        copy.toBuilder().id(id).build(), hasSpringPayload)
                .orElseThrow(() -> new RejectedException("its name and metadata do not form a valid znode"));
        String path = znode.getKey();
        // Metadata with "&" could hide the mark in a Dubbo URL, and the copy would come back as an original.
        Registration written = parse(path, znode.getValue(), new Stat()).registration();
        if (written == null || !Copies.markOf(written.instance()).equals(Copies.markOf(copy))) {
            throw new RejectedException("its znode would not be recognized as a copy");
        }
        if (previous != null && previous.location().equals(path)) {
            // A Dubbo URL passes to this session in one step, so no list of providers lacks it.
            session.call(zooKeeper -> zooKeeper.multi(List.of(
                    Op.delete(path, (int) previous.version()),
                    Op.create(
                            path, znode.getValue().toByteArray(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL))));
        } else {
            session.create(path, znode.getValue(), CreateMode.EPHEMERAL);
        }
    }

    @Override
    public void remove(Registration copy) {
        session.delete(copy.location(), copy.version());
    }
}
