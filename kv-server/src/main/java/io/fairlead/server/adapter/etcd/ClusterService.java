package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.MemberAddRequest;
import io.fairlead.kv.proto.MemberAddResponse;
import io.fairlead.kv.proto.MemberListRequest;
import io.fairlead.kv.proto.MemberListResponse;
import io.fairlead.kv.proto.MemberPromoteRequest;
import io.fairlead.kv.proto.MemberPromoteResponse;
import io.fairlead.kv.proto.MemberRemoveRequest;
import io.fairlead.kv.proto.MemberRemoveResponse;
import io.fairlead.kv.proto.MemberUpdateRequest;
import io.fairlead.kv.proto.MemberUpdateResponse;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.members.MemberChange;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.rpc.Rpcs;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** etcd's Cluster service: lists and changes the cluster's members. */
record ClusterService(Replica replica, EtcdResponder responder, Authenticator authenticator) {
    private static final String SERVICE = "etcdserverpb.Cluster/";

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "MemberList",
                MemberListRequest.getDefaultInstance(),
                MemberListResponse.getDefaultInstance(),
                responder.message((caller, request) -> CallerExecutor.resume(authenticator.forDiagnosis(caller))
                        .thenCompose(user -> memberList(user, request))));
        rpcs.unary(
                SERVICE + "MemberAdd",
                MemberAddRequest.getDefaultInstance(),
                MemberAddResponse.getDefaultInstance(),
                responder.message(this::memberAdd));
        rpcs.unary(
                SERVICE + "MemberRemove",
                MemberRemoveRequest.getDefaultInstance(),
                MemberRemoveResponse.getDefaultInstance(),
                responder.message((caller, request) -> replica.changeMembers(
                                caller, new MemberChange(MemberChange.Kind.REMOVE, request.getID(), List.of()))
                        .thenApply(changed -> MemberRemoveResponse.newBuilder()
                                .setHeader(responder.header(0))
                                .addAllMembers(changed.members())
                                .build())));
        rpcs.unary(
                SERVICE + "MemberUpdate",
                MemberUpdateRequest.getDefaultInstance(),
                MemberUpdateResponse.getDefaultInstance(),
                responder.message((caller, request) -> replica.changeMembers(
                                caller,
                                new MemberChange(MemberChange.Kind.UPDATE, request.getID(), request.getPeerURLsList()))
                        .thenApply(changed -> MemberUpdateResponse.newBuilder()
                                .setHeader(responder.header(0))
                                .addAllMembers(changed.members())
                                .build())));
        rpcs.unary(
                SERVICE + "MemberPromote",
                MemberPromoteRequest.getDefaultInstance(),
                MemberPromoteResponse.getDefaultInstance(),
                responder.message((caller, request) -> replica.changeMembers(
                                caller, new MemberChange(MemberChange.Kind.PROMOTE, request.getID(), List.of()))
                        .thenApply(changed -> MemberPromoteResponse.newBuilder()
                                .setHeader(responder.header(0))
                                .addAllMembers(changed.members())
                                .build())));
    }

    private CompletionStage<MemberListResponse> memberList(Caller caller, MemberListRequest request) {
        Freshness freshness = request.getLinearizable() ? Freshness.LINEARIZABLE : Freshness.LOCAL;
        return replica.members(caller, freshness)
                .thenApply(members -> MemberListResponse.newBuilder()
                        .setHeader(responder.header(0))
                        .addAllMembers(members)
                        .build());
    }

    private CompletionStage<MemberAddResponse> memberAdd(Caller caller, MemberAddRequest request) {
        MemberChange.Kind kind = request.getIsLearner() ? MemberChange.Kind.ADD_LEARNER : MemberChange.Kind.ADD;
        return replica.changeMembers(caller, new MemberChange(kind, 0, request.getPeerURLsList()))
                .thenApply(changed -> MemberAddResponse.newBuilder()
                        .setHeader(responder.header(0))
                        .setMember(Member.newBuilder()
                                .setID(changed.member())
                                .addAllPeerURLs(request.getPeerURLsList())
                                .setIsLearner(request.getIsLearner()))
                        .addAllMembers(changed.members())
                        .build());
    }
}
