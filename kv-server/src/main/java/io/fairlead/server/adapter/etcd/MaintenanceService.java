package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.DefragmentRequest;
import io.fairlead.kv.proto.DefragmentResponse;
import io.fairlead.kv.proto.DowngradeInfo;
import io.fairlead.kv.proto.DowngradeRequest;
import io.fairlead.kv.proto.DowngradeResponse;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.HashRequest;
import io.fairlead.kv.proto.HashResponse;
import io.fairlead.kv.proto.MoveLeaderRequest;
import io.fairlead.kv.proto.MoveLeaderResponse;
import io.fairlead.kv.proto.StatusRequest;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.server.Version;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.Standing;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** etcd's Maintenance service: status, hashes, alarms, defragmentation, leader transfer and downgrade. */
record MaintenanceService(Replica replica, EtcdResponder responder, Authenticator authenticator) {
    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+)?");
    private static final String SERVICE = "etcdserverpb.Maintenance/";

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "Status",
                StatusRequest.getDefaultInstance(),
                StatusResponse.getDefaultInstance(),
                responder.message((caller, request) -> CallerExecutor.resume(authenticator.forDiagnosis(caller))
                        .thenCompose(user -> status(user))));
        rpcs.unary(
                SERVICE + "HashKV",
                HashKVRequest.getDefaultInstance(),
                HashKVResponse.getDefaultInstance(),
                (caller, request, reply) -> responder.sendResult(
                        replica.read(
                                caller,
                                Need.ROOT,
                                Freshness.LOCAL,
                                Length.LONG,
                                store -> store.hashKv(request.getRevision())),
                        reply));
        rpcs.unary(
                SERVICE + "Hash",
                HashRequest.getDefaultInstance(),
                HashResponse.getDefaultInstance(),
                responder.message(this::hash));
        rpcs.unary(
                SERVICE + "Defragment",
                DefragmentRequest.getDefaultInstance(),
                DefragmentResponse.getDefaultInstance(),
                responder.message((caller, request) ->
                        replica.defragment(caller).thenApply(done -> DefragmentResponse.getDefaultInstance())));
        rpcs.unary(
                SERVICE + "MoveLeader",
                MoveLeaderRequest.getDefaultInstance(),
                MoveLeaderResponse.getDefaultInstance(),
                responder.message((caller, request) -> replica.moveLeader(caller, request.getTargetID())
                        .thenApply(done -> MoveLeaderResponse.getDefaultInstance())));
        rpcs.unary(
                SERVICE + "Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.getDefaultInstance(), this::alarm);
        rpcs.unary(
                SERVICE + "Downgrade",
                DowngradeRequest.getDefaultInstance(),
                DowngradeResponse.getDefaultInstance(),
                responder.message(this::downgrade));
    }

    private CompletionStage<StatusResponse> status(Caller caller) {
        Standing replicaStatus = replica.raftStatus();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setVersion(Version.ETCD)
                .setStorageVersion(Version.CLUSTER)
                .setDbSizeQuota(replica.quotaBytes())
                .setLeader(replicaStatus.leader())
                .setRaftIndex(replicaStatus.commitIndex())
                .setRaftTerm(replicaStatus.term())
                .setRaftAppliedIndex(replicaStatus.appliedIndex())
                .setIsLearner(replicaStatus.isLearner())
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
        if (!replicaStatus.hasLeader()) {
            response.addErrors(EtcdErrors.NO_LEADER.message());
        }
        return replica.read(caller, Need.USER, Freshness.LOCAL, Length.SHORT, store -> {
            store.alarms()
                    .forEach(alarm -> response.addErrors(
                            "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm()));
            store.differingMembers()
                    .forEach(member -> response.addErrors(
                            "memberID:" + Long.toUnsignedString(member) + " alarm:" + AlarmType.CORRUPT));
            return response.setHeader(responder.header(store.currentRevision()))
                    .setDbSize(store.dbSizeBytes())
                    .setDbSizeInUse(store.dbSizeInUseBytes())
                    .build();
        });
    }

    /** Hashes all replicated state, including leases. The hash is comparable between members, but not with etcd. */
    private CompletionStage<HashResponse> hash(Caller caller, HashRequest request) {
        return replica.read(
                caller,
                Need.ROOT,
                Freshness.LOCAL,
                Length.LONG,
                store -> HashResponse.newBuilder()
                        .setHash(Long.hashCode(store.dataHash()))
                        .setHeader(responder.header())
                        .build());
    }

    /** Handles an alarm request. The store enforces alarms, so they are part of its state and go through the log. */
    private void alarm(Caller caller, AlarmRequest request, Reply reply) {
        if (request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED) {
            reply.fail(new RpcError(Code.INVALID_ARGUMENT, "unknown alarm action " + request.getActionValue()));
        } else if (request.getAlarm() == AlarmType.UNRECOGNIZED) {
            reply.fail(new RpcError(Code.INVALID_ARGUMENT, "unknown alarm " + request.getAlarmValue()));
        } else {
            responder.sendResult(replica.write(caller, KvCommand.Kind.ALARM, request), reply);
        }
    }

    /**
     * Responds as etcd does when no downgrade is possible. All releases use the same log format, so a downgrade needs
     * no preparation.
     */
    private CompletionStage<DowngradeResponse> downgrade(Caller caller, DowngradeRequest request) {
        return replica.read(caller, Need.ROOT, Freshness.LOCAL, Length.SHORT, store -> {
            switch (request.getAction()) {
                case CANCEL -> {
                    return DowngradeResponse.newBuilder()
                            .setHeader(responder.header())
                            .setVersion(Version.CLUSTER)
                            .build();
                }
                case VALIDATE, ENABLE ->
                    throw new RequestException(new RpcError(
                            Code.INVALID_ARGUMENT,
                            VERSION.matcher(request.getVersion()).matches()
                                    ? "etcdserver: invalid downgrade target version"
                                    : "etcdserver: wrong downgrade target version format"));
                default ->
                    throw new RequestException(new RpcError(
                            Code.INVALID_ARGUMENT, "unknown downgrade action " + request.getActionValue()));
            }
        });
    }
}
