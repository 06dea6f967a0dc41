package io.fairlead.server.adapter.etcd.conformance;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.CampaignRequest;
import io.fairlead.kv.proto.CampaignResponse;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.LeaderRequest;
import io.fairlead.kv.proto.LeaderResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.fairlead.kv.proto.LeaseLeasesRequest;
import io.fairlead.kv.proto.LeaseLeasesResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.LeaseTimeToLiveRequest;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.proto.LockRequest;
import io.fairlead.kv.proto.LockResponse;
import io.fairlead.kv.proto.MemberListRequest;
import io.fairlead.kv.proto.MemberListResponse;
import io.fairlead.kv.proto.ProclaimRequest;
import io.fairlead.kv.proto.ProclaimResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResignRequest;
import io.fairlead.kv.proto.ResignResponse;
import io.fairlead.kv.proto.SnapshotRequest;
import io.fairlead.kv.proto.SnapshotResponse;
import io.fairlead.kv.proto.StatusRequest;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.kv.proto.UnlockRequest;
import io.fairlead.kv.proto.UnlockResponse;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.TestMember;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;

/** A client for one server under test. Closing it deletes the keys and leases that the tests created. */
final class Endpoint implements AutoCloseable {
    /** The prefix of all test keys. It is followed by a unique ID of the run and the number of the test. */
    private static final String ROOT = "fairlead-conformance/";

    private final String runPrefix = ROOT + UUID.randomUUID() + "/";
    private final List<Long> leases = new ArrayList<>();
    private final String name;
    private final String address;
    private final boolean isDisposable;
    private final GrpcTestClient calls;
    private final EtcdVersion serverVersion;
    private Endpoint otherMember = this;
    private int tests;

    /**
     * Connects to {@code host:port}. The flag {@code isDisposable} means that the cluster is dedicated to these tests.
     */
    Endpoint(String name, String address, boolean isDisposable) {
        this.name = name;
        this.address = address;
        this.isDisposable = isDisposable;
        calls = new GrpcTestClient(address);
        try {
            serverVersion = EtcdVersion.parse(fetchStatus().getVersion());
        } catch (StatusRuntimeException e) {
            calls.close();
            throw e;
        }
    }

    String address() {
        return address;
    }

    boolean isDisposable() {
        return isDisposable;
    }

    EtcdVersion serverVersion() {
        return serverVersion;
    }

    GrpcTestClient grpcClient() {
        return calls;
    }

    /** Returns another member of the same cluster if one was configured, and otherwise this member. */
    Endpoint otherMember() {
        return otherMember;
    }

    /** Selects the next endpoint in the list that belongs to the same cluster as this one. */
    void selectOtherMember(List<Endpoint> all) {
        long cluster = fetchStatus().getHeader().getClusterId();
        int ownIndex = all.indexOf(this);
        for (int i = 1; otherMember == this && i < all.size(); i++) {
            Endpoint other = all.get((ownIndex + i) % all.size());
            if (other.fetchStatus().getHeader().getClusterId() == cluster) {
                otherMember = other;
            }
        }
    }

    /** Returns a new key prefix for the next test. */
    String nextPrefix() {
        tests++;
        return runPrefix + tests + "/";
    }

    /** Returns the exclusive range end for all keys with the given prefix, which must end with a slash. */
    static ByteString prefixEnd(String prefix) {
        return TestMember.utf8(prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1));
    }

    RangeResponse range(RangeRequest.Builder request) {
        return calls.call("etcdserverpb.KV/Range", request.build(), RangeResponse.getDefaultInstance());
    }

    PutResponse put(PutRequest.Builder request) {
        return calls.call("etcdserverpb.KV/Put", request.build(), PutResponse.getDefaultInstance());
    }

    DeleteRangeResponse delete(DeleteRangeRequest.Builder request) {
        return calls.call("etcdserverpb.KV/DeleteRange", request.build(), DeleteRangeResponse.getDefaultInstance());
    }

    TxnResponse txn(TxnRequest.Builder request) {
        return calls.call("etcdserverpb.KV/Txn", request.build(), TxnResponse.getDefaultInstance());
    }

    CompactionResponse compact(long revision) {
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
        return calls.call("etcdserverpb.KV/Compact", request, CompactionResponse.getDefaultInstance());
    }

    TestMember.Stream<WatchRequest, WatchResponse> openWatchStream() {
        return calls.openBidiStream(
                "etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
    }

    /** Grants a lease, and records it for {@link #revokeGrantedLeases}. */
    LeaseGrantResponse grantLease(long id, long ttl) {
        LeaseGrantResponse granted = calls.call(
                "etcdserverpb.Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build(),
                LeaseGrantResponse.getDefaultInstance());
        leases.add(granted.getID());
        return granted;
    }

    LeaseRevokeResponse revokeLease(long id) {
        return calls.call(
                "etcdserverpb.Lease/LeaseRevoke",
                LeaseRevokeRequest.newBuilder().setID(id).build(),
                LeaseRevokeResponse.getDefaultInstance());
    }

    LeaseTimeToLiveResponse fetchLeaseTimeToLive(long id) {
        return calls.call(
                "etcdserverpb.Lease/LeaseTimeToLive",
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(),
                LeaseTimeToLiveResponse.getDefaultInstance());
    }

    LeaseLeasesResponse listLeases() {
        return calls.call(
                "etcdserverpb.Lease/LeaseLeases",
                LeaseLeasesRequest.getDefaultInstance(),
                LeaseLeasesResponse.getDefaultInstance());
    }

    TestMember.Stream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> openKeepAliveStream() {
        return calls.openBidiStream(
                "etcdserverpb.Lease/LeaseKeepAlive",
                LeaseKeepAliveRequest.getDefaultInstance(),
                LeaseKeepAliveResponse.getDefaultInstance());
    }

    StatusResponse fetchStatus() {
        return calls.call(
                "etcdserverpb.Maintenance/Status",
                StatusRequest.getDefaultInstance(),
                StatusResponse.getDefaultInstance());
    }

    AlarmResponse sendAlarmRequest(AlarmRequest.Builder request) {
        return calls.call("etcdserverpb.Maintenance/Alarm", request.build(), AlarmResponse.getDefaultInstance());
    }

    HashKVResponse hashKv(long revision) {
        return calls.call(
                "etcdserverpb.Maintenance/HashKV",
                HashKVRequest.newBuilder().setRevision(revision).build(),
                HashKVResponse.getDefaultInstance());
    }

    Iterator<SnapshotResponse> startSnapshotDownload() {
        return calls.callServerStreaming(
                "etcdserverpb.Maintenance/Snapshot",
                SnapshotRequest.getDefaultInstance(),
                SnapshotResponse.getDefaultInstance());
    }

    MemberListResponse listMembers() {
        return calls.call(
                "etcdserverpb.Cluster/MemberList",
                MemberListRequest.getDefaultInstance(),
                MemberListResponse.getDefaultInstance());
    }

    ListenableFuture<LockResponse> lock(LockRequest.Builder request) {
        return calls.callAsync("v3lockpb.Lock/Lock", request.build(), LockResponse.getDefaultInstance());
    }

    UnlockResponse unlock(UnlockRequest.Builder request) {
        return calls.call("v3lockpb.Lock/Unlock", request.build(), UnlockResponse.getDefaultInstance());
    }

    ListenableFuture<CampaignResponse> campaign(CampaignRequest.Builder request) {
        return calls.callAsync(
                "v3electionpb.Election/Campaign", request.build(), CampaignResponse.getDefaultInstance());
    }

    ProclaimResponse proclaim(ProclaimRequest.Builder request) {
        return calls.call("v3electionpb.Election/Proclaim", request.build(), ProclaimResponse.getDefaultInstance());
    }

    LeaderResponse fetchElectionLeader(LeaderRequest.Builder request) {
        return calls.call("v3electionpb.Election/Leader", request.build(), LeaderResponse.getDefaultInstance());
    }

    TestMember.Stream<LeaderRequest, LeaderResponse> openElectionObserveStream() {
        return calls.openBidiStream(
                "v3electionpb.Election/Observe",
                LeaderRequest.getDefaultInstance(),
                LeaderResponse.getDefaultInstance());
    }

    ResignResponse resign(ResignRequest.Builder request) {
        return calls.call("v3electionpb.Election/Resign", request.build(), ResignResponse.getDefaultInstance());
    }

    void revokeGrantedLeases() {
        leases.forEach(this::revokeIfExists);
        leases.clear();
    }

    private void revokeIfExists(long lease) {
        try {
            revokeLease(lease);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        delete(DeleteRangeRequest.newBuilder()
                .setKey(TestMember.utf8(runPrefix))
                .setRangeEnd(prefixEnd(runPrefix)));
        revokeGrantedLeases();
        calls.close();
    }

    /** Returns the server's name and version for test reports. */
    @Override
    public String toString() {
        return name + " (" + serverVersion.major() + "." + serverVersion.minor() + "." + serverVersion.patch() + ")";
    }
}
