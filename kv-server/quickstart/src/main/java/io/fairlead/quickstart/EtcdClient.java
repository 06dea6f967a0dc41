package io.fairlead.quickstart;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.ClientStream;
import io.fairlead.cli.kvctl.client.ClientTlsConfig;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.LeaseRenewer;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.StatusRequest;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import java.time.Duration;
import java.util.List;

/**
 * The etcd calls of the tools in this package, on kvctl's client. A call that fails throws {@code CallException}.
 *
 * <p><b>Threads:</b> any; calls block.
 */
final class EtcdClient implements AutoCloseable {
    private final ClusterClient client;

    /** Creates a client for one member. */
    EtcdClient(int port, long timeoutMillis) {
        this(List.of("127.0.0.1:" + port), timeoutMillis);
    }

    /** Creates a client that continues at the next member when one fails. */
    EtcdClient(List<String> urls, long timeoutMillis) {
        client = new ClusterClient(config(urls, Duration.ofMillis(timeoutMillis)));
    }

    /** Returns the settings for members without TLS and authentication. */
    static ClusterClient.Config config(List<String> urls, Duration timeout) {
        List<Endpoint> endpoints = urls.stream().map(Endpoint::parse).toList();
        ClientTlsConfig plaintext = new ClientTlsConfig(null, null, null, false, false);
        return new ClusterClient.Config(
                endpoints, plaintext, null, null, timeout, timeout, timeout, timeout, line -> {});
    }

    void put(String key, String value) {
        put(key, value, 0);
    }

    /** Puts a key that is attached to a lease. */
    void put(String key, String value, long lease) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease)
                .build();
        client.callAtMostOnce("etcdserverpb.KV/Put", request, PutResponse.parser());
    }

    /** Grants a lease and returns its ID. */
    long grantLease(long ttlSeconds) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
        return client.callAtMostOnce("etcdserverpb.Lease/LeaseGrant", request, LeaseGrantResponse.parser())
                .getID();
    }

    /** Renews a lease. Returns false if it no longer exists. */
    boolean keepAlive(long lease) {
        return new LeaseRenewer(client, lease).renew().getTTL() > 0;
    }

    /** Watches all keys that begin with {@code prefix}, from a revision, or from now if it is 0. */
    ClientStream<WatchResponse> watchPrefix(String prefix, long from) {
        RequestRange range = RequestRange.ofPrefix(ByteString.copyFromUtf8(prefix));
        ClientStream<WatchResponse> stream = client.openStream("etcdserverpb.Watch/Watch", WatchResponse.parser());
        stream.send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(range.key())
                        .setRangeEnd(range.end())
                        .setStartRevision(from)
                        .setPrevKv(true))
                .build());
        return stream;
    }

    /** A linearizable read of all keys that begin with {@code prefix}. */
    RangeResponse getPrefix(String prefix) {
        RequestRange range = RequestRange.ofPrefix(ByteString.copyFromUtf8(prefix));
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build();
        return client.callIdempotent("etcdserverpb.KV/Range", request, RangeResponse.parser());
    }

    StatusResponse status() {
        return client.callIdempotent(
                "etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.parser());
    }

    HashKVResponse hashKv(long revision) {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        return client.callIdempotent("etcdserverpb.Maintenance/HashKV", request, HashKVResponse.parser());
    }

    @Override
    public void close() {
        client.close();
    }
}
