package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvCommand.Origin;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmOrigin;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.AuthDisableRequest;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompareStoresRequest;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.FixedDeadline;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.proto.LeaseHoldersRequest;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.QuotaAlarmRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.Session;
import io.fairlead.kv.proto.SessionRequest;
import io.fairlead.kv.proto.SetGrant;
import io.fairlead.kv.proto.SetTokenKeyRequest;
import io.fairlead.kv.proto.SkipRevisionsRequest;
import io.fairlead.kv.proto.StoreHashRequest;
import io.fairlead.kv.proto.TokenUsesRequest;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.raft.spi.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** Generates commands of every kind over a few keys, leases and users, so that consecutive commands interact. */
final class RandomCommands {
    private static final List<String> USERS = List.of("alice", "bob", "root");
    static final List<Long> LEASES = List.of(1L, 2L, -3L, 77L);

    private final Random random;
    private final RandomRequests requests;
    private final KvStore store;
    private final List<Kind> mix = new ArrayList<>();
    private long index;
    private long comparisonIndex;

    /** Creates a generator that reads {@code store}, to which each command must be applied before the next is drawn. */
    RandomCommands(long seed, KvStore store) {
        this.store = store;
        random = new Random(seed);
        requests = new RandomRequests(random, false);
    }

    /** Chooses a new subset of command kinds. A small subset makes specific sequences likely. */
    void chooseNewCommandMix() {
        mix.clear();
        mix.addAll(List.of(Kind.PUT, Kind.PUT, Kind.PUT, Kind.LEASE_GRANT));
        for (int i = 0; i < 3; i++) {
            mix.add(pick(
                    List.of(Kind.TXN, Kind.ATOMIC_WRITE, Kind.LEASE_EXPIRE, Kind.LEASE_REVOKE, Kind.TREE, Kind.AUTH)));
            mix.add(pick(List.of(Kind.values())));
        }
    }

    Command next() {
        // Elections and membership changes leave gaps in the indexes of commands.
        index += oneIn(20) ? 2 : 1;
        Kind kind = pick(mix);
        if (!store.alarms().isEmpty() && oneIn(3)) {
            kind = Kind.ALARM;
        } else if (store.featureLevel() < FeatureLevel.SUPPORTED && oneIn(50)) {
            kind = Kind.RAISE_FEATURE_LEVEL;
        }
        Origin origin = oneIn(3) ? new Origin(index, index * 300, pick(USERS), 1) : new Origin(0, index * 300, "", 0);
        return new Command(index, currentTerm(), KvCommand.encode(kind, origin, randomRequest(kind)), true);
    }

    private MessageLite randomRequest(Kind kind) {
        return switch (kind) {
            case PUT -> randomPut();
            case DELETE_RANGE -> requests.randomDelete();
            case TXN -> randomTxn();
            case ADD ->
                AddRequest.newBuilder()
                        .setKey(requests.randomKey())
                        .setDelta(random.nextLong())
                        .build();
            case ATOMIC_WRITE, REVIEWED_WRITE -> oneIn(5) ? randomExpiringPut() : randomAtomicWrite();
            case TREE -> randomTreeRequest();
            case COMPACTION ->
                CompactionRequest.newBuilder()
                        .setRevision(store.currentRevision() + 1 - random.nextInt(6))
                        .build();
            case LEASE_GRANT ->
                requests.randomLeaseGrant().toBuilder().setHolder(randomToken()).build();
            case LEASE_HOLDERS ->
                LeaseHoldersRequest.newBuilder()
                        .setLease(requests.randomLeaseId())
                        .setRenewer(randomToken())
                        .addAllEnded(oneIn(2) ? List.of() : List.of(randomToken(), randomToken()))
                        .build();
            case TOKEN_USES ->
                TokenUsesRequest.newBuilder()
                        .addUses(TokenUsesRequest.Use.newBuilder()
                                .setToken(randomToken())
                                .setMillis(index))
                        .build();
            case LEASE_REVOKE -> requests.randomLeaseRevoke();
            case LEASE_EXPIRE ->
                ExpireLeasesRequest.newBuilder()
                        .setTerm(currentOrStaleTerm())
                        .addAllIDs(randomLeases())
                        .build();
            case LEASE_CHECKPOINT ->
                CheckpointLeasesRequest.newBuilder()
                        .setTerm(currentOrStaleTerm())
                        .addCheckpoints(LeaseCheckpoint.newBuilder()
                                .setID(requests.randomLeaseId())
                                .setRemainingTTL(random.nextInt(3)))
                        .build();
            case LEASE_CLOCK ->
                LeaseClockRequest.newBuilder()
                        .setTerm(currentOrStaleTerm())
                        .setSequence(oneIn(5) ? 1 : index)
                        .setNowMillis(index * 300)
                        .setHorizonMillis(index * 300 + 1_500)
                        .addAllOpened(randomLeases())
                        .addFixed(FixedDeadline.newBuilder()
                                .setID(requests.randomLeaseId())
                                .setDeadlineMillis(index * 300 + random.nextInt(5_000)))
                        .setEndsEpoch(oneIn(5))
                        .addUnusedEpochs(random.nextInt(5))
                        .build();
            case ALARM -> randomAlarmRequest();
            case QUOTA_ALARM ->
                QuotaAlarmRequest.newBuilder()
                        .setOrigin(AlarmOrigin.newBuilder()
                                .setMember(randomMember())
                                .setQuotaBytes(100))
                        .setClears(oneIn(2))
                        .build();
            case MEMBER_PUBLISH ->
                PublishMemberRequest.newBuilder()
                        .setMember(Member.newBuilder().setID(randomMember()).setName(pick(List.of("", "x", "y"))))
                        .build();
            case STORE_COMPARE -> {
                comparisonIndex = index;
                yield CompareStoresRequest.newBuilder()
                        .addAllVoters(List.of(1L, 2L, 3L))
                        .build();
            }
            case STORE_HASH ->
                StoreHashRequest.newBuilder()
                        .setIndex(comparisonIndex)
                        .setMember(randomMember())
                        .setHash(random.nextInt(3))
                        .build();
            case AUTH -> randomAuthChange();
            case ACCESS ->
                oneIn(2)
                        ? randomTokenCreation()
                        : ChangeAccessRequest.newBuilder()
                                .setSetGrant(SetGrant.newBuilder()
                                        .setRole(pick(USERS))
                                        .setGrant("grant")
                                        .addPermissions(randomPermission()))
                                .build();
            case SESSION ->
                SessionRequest.newBuilder()
                        .setUser("root")
                        .setEnd(Session.EndReason.SIGNED_OUT)
                        .build();
            case SET_TOKEN_KEY ->
                SetTokenKeyRequest.newBuilder()
                        .setTokenKey(requests.randomValue())
                        .build();
            case RAISE_FEATURE_LEVEL ->
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(Math.min(FeatureLevel.SUPPORTED, store.featureLevel() + 1))
                        .build();
            case SKIP_REVISIONS -> SkipRevisionsRequest.getDefaultInstance();
        };
    }

    private ChangeAccessRequest randomTokenCreation() {
        String name = pick(List.of("a", "b"));
        return ChangeAccessRequest.newBuilder()
                .setPutUser(User.newBuilder()
                        .setName(bytes("token:" + name))
                        .setApiToken(ApiToken.newBuilder().setHash(bytes(name.repeat(32)))))
                .build();
    }

    /** The hash of an existing token, or empty. */
    private ByteString randomToken() {
        User record = store.accounts().user(pick(List.of("token:a", "token:b", "none")));
        return record == null ? ByteString.EMPTY : record.getApiToken().getHash();
    }

    private PutRequest randomPut() {
        long lease = requests.randomLeaseId();
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(requests.randomKey()).setValue(requests.randomValue());
        switch (random.nextInt(12)) {
            case 0 -> {
                String scope = pick(List.of("prefix/a", "prefix/dir/", "user/alice", "user/bob", "cluster"));
                String limit = scope.startsWith("prefix")
                        ? pick(List.of("keys=2", "keys=4", "bytes=30"))
                        : "leases=" + (random.nextInt(2) + (scope.equals("cluster") ? 3 : 1));
                put.setKey(bytes("@sys/limits/" + scope)).setValue(bytes(limit));
            }
            case 1, 2 -> put.setKey(bytes(TreePaths.sessionKey(lease))).setLease(lease);
            case 3 -> put.setValue(bytes("v".repeat(pick(List.of(500, 1024, 1025, 8193)))));
            case 4, 5, 6 -> put.setLease(lease);
            default -> put = requests.randomPut().toBuilder();
        }
        return put.build();
    }

    private TxnRequest randomTxn() {
        return requests.randomTxn(store.currentRevision(), store.currentRevision() - 5);
    }

    private AtomicWriteRequest randomExpiringPut() {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setEndsEntryLeases(true);
        long lease = Long.MIN_VALUE + index;
        write.addGrantsBuilder().setID(lease).setTTL(30);
        write.getTxnBuilder()
                .addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(bytes("expiring"))
                .setLease(lease);
        return write.build();
    }

    private AtomicWriteRequest randomAtomicWrite() {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder()
                .setTerm(currentOrStaleTerm())
                .setIgnoresQuota(oneIn(5))
                .addAllRevokes(randomLeases());
        if (oneIn(3)) {
            write.setTxn(randomTxn());
        } else if (oneIn(2)) {
            write.getTxnBuilder().addSuccessBuilder().setRequestPut(randomPut());
        }
        while (oneIn(3)) {
            write.addGrants(requests.randomLeaseGrant());
        }
        while (oneIn(3)) {
            write.addRemovalsBuilder().setKey(requests.randomKey()).setLastValue(requests.randomValue());
        }
        return write.build();
    }

    private TreeRequest randomTreeRequest() {
        TreeRequest.Builder tree = TreeRequest.newBuilder().setTimeMillis(index);
        KeyRange sessionKey = KeyRange.of(
                bytes(TreePaths.sessionKey(requests.randomLeaseId())).toByteArray());
        store.scan(
                sessionKey, 0, session -> tree.setSession(session.getLease()).setAttachment(session.getModRevision()));
        do {
            TreeWrite.Builder write = tree.addWritesBuilder();
            do {
                write.addOpsBuilder()
                        .setType(pick(List.of(
                                TreeOp.Type.CREATE, TreeOp.Type.CREATE, TreeOp.Type.DELETE, TreeOp.Type.SET_DATA)))
                        .setPath(pick(List.of("/a", "/b", "/a/x", "/a/y")))
                        .setVersion(-1)
                        .setNode(Znode.newBuilder()
                                .setData(requests.randomValue())
                                .addAllAcl(Acls.OPEN)
                                .setOwner(tree.getSession()));
            } while (oneIn(4));
        } while (oneIn(2));
        return tree.build();
    }

    private AlarmRequest randomAlarmRequest() {
        AlarmRequest.Builder request = AlarmRequest.newBuilder();
        if (store.alarms().isEmpty()) {
            return request.setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setMemberID(randomMember())
                    .setAlarm(oneIn(3) ? AlarmType.CORRUPT : AlarmType.NOSPACE)
                    .build();
        }
        AlarmMember active = pick(store.alarms());
        return request.setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(active.getMemberID())
                .setAlarm(active.getAlarm())
                .build();
    }

    /** Builds up a user with a role of the same name, and then changes or deletes them at random. */
    private ChangeAuthRequest randomAuthChange() {
        String name = pick(USERS);
        User user = store.accounts().user(name);
        ChangeAuthRequest.Builder change = ChangeAuthRequest.newBuilder();
        if (user == null) {
            change.getAddUserBuilder().setName(name);
        } else if (store.accounts().role(name) == null) {
            change.getAddRoleBuilder().setName(name);
        } else if (user.getRolesCount() == 0) {
            change.getGrantRoleBuilder().setUser(name).setRole(name);
        } else if (!store.accounts().isEnabled()) {
            change.getEnableBuilder().setTokenKey(bytes("key"));
        } else {
            switch (random.nextInt(12)) {
                case 0 -> change.setDisable(AuthDisableRequest.getDefaultInstance());
                case 1 -> change.getDeleteUserBuilder().setName(name);
                case 2 -> change.getDeleteRoleBuilder().setRole(name);
                case 3 -> change.getRevokeRoleBuilder().setName(name).setRole(name);
                default -> change.getGrantPermissionBuilder().setName(name).setPerm(randomPermission());
            }
        }
        return change.build();
    }

    private Permission randomPermission() {
        return Permission.newBuilder()
                .setKey(requests.randomKey())
                .setRangeEnd(requests.randomRangeEnd())
                .setPermTypeValue(random.nextInt(3))
                .build();
    }

    private List<Long> randomLeases() {
        return LongStream.generate(requests::randomLeaseId)
                .limit(random.nextInt(4))
                .boxed()
                .toList();
    }

    private long randomMember() {
        return 1L + random.nextInt(3);
    }

    private long currentTerm() {
        return 2 + index / 37;
    }

    private long currentOrStaleTerm() {
        return currentTerm() - (oneIn(10) ? 1 : 0);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int bound) {
        return random.nextInt(bound) == 0;
    }
}
