package io.fairlead.server;

import io.fairlead.server.common.Hashes;
import io.fairlead.server.common.Internal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/**
 * A member listed in {@code --initial-cluster}. Member and cluster ids are computed as in etcd, so all members derive
 * the same ids without communicating.
 *
 * @param name the member's name
 * @param peerUrls the URLs at which the other members reach it
 * @param id the member ID, a hash of the peer URLs and the cluster token
 */
public record ClusterMember(String name, List<String> peerUrls, long id) {
    @Internal
    public static ClusterMember of(String name, Collection<String> peerUrls, String token) {
        List<String> sorted = peerUrls.stream().sorted().toList();
        return new ClusterMember(
                name, sorted, firstEightBytes((String.join("", sorted) + token).getBytes(StandardCharsets.UTF_8)));
    }

    /** The id of a cluster of these members. */
    @Internal
    public static long clusterId(Collection<ClusterMember> members) {
        ByteBuffer ids = ByteBuffer.allocate(members.size() * Long.BYTES);
        members.stream().map(ClusterMember::id).sorted(Long::compareUnsigned).forEach(ids::putLong);
        return firstEightBytes(ids.array());
    }

    private static long firstEightBytes(byte[] bytes) {
        return ByteBuffer.wrap(Hashes.of("SHA-1").digest(bytes)).getLong();
    }

    /** The member's address for the Raft configuration, with all its peer URLs. */
    @Internal
    public String address() {
        return HostPort.addressOf(peerUrls);
    }
}
