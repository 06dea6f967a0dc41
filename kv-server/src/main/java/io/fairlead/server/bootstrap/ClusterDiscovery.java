package io.fairlead.server.bootstrap;

import static io.fairlead.server.settings.Setting.DISCOVERY_ENDPOINTS;
import static io.fairlead.server.settings.Setting.DISCOVERY_TOKEN;
import static io.fairlead.server.settings.Setting.INITIAL_CLUSTER;
import static io.fairlead.server.settings.Setting.INITIAL_CLUSTER_STATE;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.settings.ServerConfigParser;
import io.fairlead.server.settings.SettingValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the initial members with etcd's v3 discovery protocol. Each member registers under the token's prefix in
 * another cluster, and the first ones to register form the new cluster.
 *
 * <p><b>Threads:</b> the one that starts the member; blocks.
 */
public final class ClusterDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDiscovery.class);
    /** The result, in the form of --initial-cluster. Later starts read it, and do not need the service. */
    private static final String FILE = "discovered-members";

    private static final long POLL_MILLIS = 200;
    private static final long MAX_RETRY_MILLIS = 5_000;

    private final DiscoveryClient client;
    private final String prefix;
    private final ClusterMember self;
    private final ByteString ownKey;

    private ClusterDiscovery(DiscoveryClient client, String token, ClusterMember self) {
        this.client = client;
        this.prefix = "/_etcd/registry/" + token + "/";
        this.self = self;
        this.ownKey = key("members/" + Long.toHexString(self.id()));
    }

    /**
     * Returns {@code config} with the discovered members, or unchanged if discovery is not configured. Before the first
     * start, waits until all initial members have registered.
     *
     * @throws StartException if the options contradict each other, or the service has no place for this member
     */
    public static ServerConfig resolve(SettingValues values, ServerConfig config) {
        if (values.isSet(DISCOVERY_TOKEN) == values.list(DISCOVERY_ENDPOINTS).isEmpty()) {
            throw new StartException("both --discovery-token and --discovery-endpoints must be set");
        }
        if (!values.isSet(DISCOVERY_TOKEN)) {
            return config;
        }
        if (values.isSet(INITIAL_CLUSTER)) {
            throw new StartException("--initial-cluster and --discovery-endpoints are both set: use one of them");
        }
        Path file = config.dataDirectory().resolve(FILE);
        try {
            if (DataDirectory.isUsed(config.dataDirectory())) {
                // Without the list, this member must not bootstrap a cluster that consists only of itself.
                return ServerConfigParser.read(
                        Files.exists(file)
                                ? values.with(INITIAL_CLUSTER, Files.readString(file))
                                : values.with(INITIAL_CLUSTER_STATE, "existing"));
            }
            if (config.joining()) {
                throw new StartException("--discovery-endpoints only bootstraps a new cluster: to join an existing"
                        + " one, list its members in --initial-cluster");
            }
            DataDirectory.prepare(config.dataDirectory());
            String members;
            try (DiscoveryClient client = new DiscoveryClient(values)) {
                members = new ClusterDiscovery(client, values.text(DISCOVERY_TOKEN), config.self()).join();
            }
            LOG.info("discovered the initial members: members={}", members);
            ServerConfig discovered = ServerConfigParser.read(values.with(INITIAL_CLUSTER, members));
            DurableFiles.write(file, members);
            return discovered;
        } catch (IOException e) {
            throw new StartException("cluster discovery failed: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("cluster discovery was interrupted", e);
        }
    }

    private String join() throws IOException, InterruptedException {
        int size = size();
        firstMembers(size); // A member that finds the cluster full leaves no registration.
        String entry =
                self.peerUrls().stream().map(url -> self.name() + "=" + url).collect(Collectors.joining(","));
        call(
                "etcdserverpb.KV/Put",
                PutRequest.newBuilder()
                        .setKey(ownKey)
                        .setValue(ByteString.copyFromUtf8(entry))
                        .build());
        int logged = 0;
        while (true) {
            List<KeyValue> members = firstMembers(size);
            if (members.size() == size) {
                requireDistinctNames(members);
                return members.stream().map(ClusterDiscovery::text).collect(Collectors.joining(","));
            }
            if (members.size() != logged) {
                logged = members.size();
                LOG.info("waiting for members to register with the discovery service: found={} size={}", logged, size);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Entries with the same name would be read as one member with several URLs. */
    private static void requireDistinctNames(List<KeyValue> members) {
        List<String> names =
                members.stream().map(member -> text(member).split("=", 2)[0]).toList();
        if (names.stream().distinct().count() < names.size()) {
            throw new StartException("discovery: members registered with the same name " + names
                    + ": give each its own --name, and use a new --discovery-token");
        }
    }

    private int size() throws IOException, InterruptedException {
        ByteString key = key("_config/size");
        List<KeyValue> found = range(RangeRequest.newBuilder().setKey(key));
        if (found.isEmpty() || !text(found.get(0)).matches("[1-9]\\d{0,3}")) {
            throw new StartException("discovery: size key " + (found.isEmpty() ? "not found" : "is bad")
                    + ": put the number of initial members into the key " + key.toStringUtf8());
        }
        return Integer.parseInt(text(found.get(0)));
    }

    /** Returns the oldest registrations, and fails if they fill the cluster without this member. */
    private List<KeyValue> firstMembers(int size) throws IOException, InterruptedException {
        List<KeyValue> members = range(RangeRequest.newBuilder()
                .setKey(key("members/"))
                .setRangeEnd(key("members0"))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(size));
        if (members.size() == size
                && members.stream().noneMatch(member -> member.getKey().equals(ownKey))) {
            throw new StartException("discovery: cluster is full: " + size + " other members have registered;"
                    + " add this member with 'etcdctl member add', or use a new --discovery-token");
        }
        return members;
    }

    private List<KeyValue> range(RangeRequest.Builder request) throws IOException, InterruptedException {
        return RangeResponse.parseFrom(call("etcdserverpb.KV/Range", request.build()))
                .getKvsList();
    }

    /** Retries without a limit, because the service may start later than this member. */
    private byte[] call(String method, MessageLite request) throws InterruptedException {
        for (long pause = POLL_MILLIS; ; pause = Math.min(2 * pause, MAX_RETRY_MILLIS)) {
            try {
                return client.call(method, request);
            } catch (IOException e) {
                LOG.warn("request to the discovery service failed and will be retried: cause={}", e.getMessage());
                Thread.sleep(pause);
            }
        }
    }

    private ByteString key(String suffix) {
        return ByteString.copyFromUtf8(prefix + suffix);
    }

    private static String text(KeyValue entry) {
        return entry.getValue().toStringUtf8().strip();
    }
}
