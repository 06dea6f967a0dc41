package io.fairlead.kv.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.table.AuthReader;
import io.fairlead.kv.table.FeatureLevelTable;
import io.fairlead.kv.table.HistoryTable;
import io.fairlead.kv.table.RaisedAlarms;
import java.nio.ByteBuffer;
import java.util.List;

/** All buckets of etcd's database, as of 3.6. */
public final class EtcdBuckets {
    /** The field of {@code leasepb.Lease} that holds the owner. etcd has no such field, and ignores it. */
    public static final int LEASE_OWNER_FIELD = 1000;

    /** The repeated field of {@code leasepb.Lease} for the API tokens that hold it. etcd ignores it too. */
    public static final int LEASE_HOLDER_FIELD = 1001;
    /** The etcd storage version whose format these buckets have. */
    public static final String STORAGE_VERSION = "3.6.0";

    /** The key in the bucket {@code meta} that holds the feature level. etcd ignores it. */
    public static final String FEATURE_LEVEL = "fairleadFeatureLevel";

    /** The key in the bucket {@code meta} that holds the history ID, if there is one. No restore reads it. */
    static final String HISTORY_ID = "fairleadHistoryId";

    private static final byte[] NOTHING = {};

    private EtcdBuckets() {}

    /**
     * Returns the buckets for a view of the store, in file order. The cluster version is omitted: a restored cluster
     * determines its own, and older etcd members would refuse to join a 3.6 cluster.
     *
     * @param view must stay retained while the buckets are read
     * @param members the members of the cluster
     */
    public static List<Bucket> of(View view, List<Member> members) {
        AuthState[] auth = {AuthState.newBuilder().setRevision(1).build()};
        SmallBucket roles = new SmallBucket("authRoles");
        SmallBucket users = new SmallBucket("authUsers");
        new AuthReader(view)
                .visitAuthRecords(
                        role -> roles.add(role.getName().toByteArray(), role.toByteArray()),
                        state -> auth[0] = state,
                        user -> users.add(user.getName().toByteArray(), user.toByteArray()));
        return List.of(
                alarmBucket(view.inMemoryTable(RaisedAlarms.class)),
                authBucket(auth[0]),
                roles,
                users,
                new SmallBucket("cluster"),
                new KeyBucket(view),
                new LeaseBucket(view),
                membersBucket(members),
                new SmallBucket("members_removed"),
                metaBucket(view, members));
    }

    private static Bucket alarmBucket(RaisedAlarms raised) {
        SmallBucket bucket = new SmallBucket("alarm");
        for (AlarmMember alarm : raised.alarms()) {
            bucket.add(alarm.toByteArray(), NOTHING);
        }
        return bucket;
    }

    private static Bucket authBucket(AuthState state) {
        return new SmallBucket("auth")
                .add("authEnabled", new byte[] {(byte) (state.getEnabled() ? 1 : 0)})
                .add("authRevision", encodeLong(state.getRevision()));
    }

    private static Bucket membersBucket(List<Member> members) {
        SmallBucket bucket = new SmallBucket("members");
        for (Member member : members) {
            bucket.add(
                    Long.toHexString(member.getID()),
                    MemberJson.encodeMember(member).getBytes(UTF_8));
        }
        return bucket;
    }

    private static Bucket metaBucket(View view, List<Member> members) {
        StoreState state = view.state();
        SmallBucket bucket = new SmallBucket("meta")
                .add("confState", MemberJson.encodeConfState(members).getBytes(US_ASCII))
                .add("consistent_index", encodeLong(state.appliedIndex()))
                .add(
                        FEATURE_LEVEL,
                        encodeLong(view.inMemoryTable(FeatureLevelTable.Level.class)
                                .number()))
                .add("storageVersion", STORAGE_VERSION.getBytes(US_ASCII))
                .add("term", encodeLong(state.appliedTerm()));
        long historyId = view.inMemoryTable(HistoryTable.Stored.class).id();
        if (historyId != 0) {
            bucket.add(HISTORY_ID, encodeLong(historyId));
        }
        if (state.compactedRevision() >= 0) {
            byte[] compacted = ByteBuffer.allocate(17)
                    .putLong(state.compactedRevision())
                    .put((byte) '_')
                    .putLong(0)
                    .array();
            bucket.add("finishedCompactRev", compacted).add("scheduledCompactRev", compacted);
        }
        return bucket;
    }

    private static byte[] encodeLong(long value) {
        return ByteBuffer.allocate(8).putLong(value).array();
    }
}
