package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a transaction and its lease grants and revocations are applied atomically. */
class AtomicWriteTest {
    private TestStore store;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new TestStore(directory);
        store.apply(Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raiseLevelRequest(FeatureLevel.ATOMIC_WRITES));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static AtomicWriteRequest.Builder conditionalWriteRequest(String key, long revision) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        write.getTxnBuilder()
                .addCompareBuilder()
                .setKey(bytes(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision);
        return write;
    }

    private static AtomicWriteRequest.Builder putWithNewLeaseRequest(String key, long revision, long lease) {
        AtomicWriteRequest.Builder write = conditionalWriteRequest(key, revision);
        write.addGrantsBuilder().setID(lease).setTTL(30);
        write.getTxnBuilder()
                .addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(bytes(key))
                .setValue(bytes("v"))
                .setLease(lease);
        return write;
    }

    private static AtomicWriteRequest.Builder removalRequest(String key, long revision, long lease) {
        AtomicWriteRequest.Builder write =
                conditionalWriteRequest(key, revision).addRevokes(lease);
        write.addRemovalsBuilder().setKey(bytes(key)).setLastValue(bytes("last"));
        return write;
    }

    private KvResult applyAtomicWrite(AtomicWriteRequest.Builder write) {
        return store.apply(Kind.ATOMIC_WRITE, write.build());
    }

    private boolean tryApply(AtomicWriteRequest.Builder write) {
        return applyAtomicWrite(write)
                .toMessage(TestStore.HEADER, TxnResponse.parser())
                .getSucceeded();
    }

    @Test
    void failed_comparison_changes_no_keys_or_leases() {
        assertThat(tryApply(putWithNewLeaseRequest("a", 0, 1))).isTrue();

        assertThat(tryApply(putWithNewLeaseRequest("a", 0, 2))).isFalse();
        assertThat(tryApply(removalRequest("a", 99, 1))).isFalse();

        assertThat(store.get("a").getKvs(0).getLease()).isEqualTo(1);
        assertThat(store.store().lease(1)).isPresent();
        assertThat(store.store().lease(2)).isEmpty();
    }

    @Test
    void entry_lease_ends_with_its_key_only_on_request_and_from_its_feature_level() {
        rewriteWithLease(-1, true);
        rewriteWithLease(-2, true);
        store.apply(Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raiseLevelRequest(Feature.ENTRY_LEASES.level()));
        rewriteWithLease(-3, false);
        rewriteWithLease(4, true);
        rewriteWithLease(-5, true);

        assertThat(List.of(-1L, -2L, -3L, 4L, -5L))
                .filteredOn(id -> store.store().lease(id).isEmpty())
                .containsExactly(-3L);
    }

    @Test
    void released_lease_ends_only_if_the_write_leaves_it_without_keys() {
        store.apply(Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raiseLevelRequest(Feature.LEASE_RELEASES.level()));
        long first = applyAtomicWrite(putWithNewLeaseRequest("a", 0, 1)).revision();
        long second = applyAtomicWrite(putWithNewLeaseRequest("b", 0, 2)).revision();
        assertThat(tryApply(putWithNewLeaseRequest("lock", 0, 2).clearGrants())).isTrue();

        assertThat(tryApply(removalRequest("a", first, 1).clearRevokes().addReleases(1)))
                .isTrue();
        assertThat(tryApply(removalRequest("b", second, 2).clearRevokes().addReleases(2)))
                .isTrue();

        assertThat(store.store().lease(1)).isEmpty();
        assertThat(store.store().lease(2)).isPresent();
        assertThat(store.get("lock").getCount()).isOne();
        assertThat(applyAtomicWrite(
                                putWithNewLeaseRequest("c", 0, 2).clearGrants().addReleases(2))
                        .error())
                .isEqualTo(KvError.MALFORMED_COMMAND);
    }

    private void rewriteWithLease(long lease, boolean endsEntryLeases) {
        AtomicWriteRequest.Builder write = putWithNewLeaseRequest("a", 0, lease).setEndsEntryLeases(endsEntryLeases);
        write.getTxnBuilder().clearCompare();
        assertThat(tryApply(write)).isTrue();
    }

    @Test
    void rejected_transaction_leaves_no_lease() {
        AtomicWriteRequest.Builder write = putWithNewLeaseRequest("a", 0, 1);
        write.getTxnBuilder()
                .addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(bytes("b"))
                .setLease(7);

        assertThat(applyAtomicWrite(write).error()).isEqualTo(KvError.LEASE_NOT_FOUND);
        assertThat(store.store().lease(1)).isEmpty();
        assertThat(store.get("a").getCount()).isZero();
    }

    @Test
    void write_decided_in_another_term_is_rejected() {
        assertThat(applyAtomicWrite(putWithNewLeaseRequest("a", 0, 1).setTerm(2))
                        .error())
                .isEqualTo(KvError.LEADER_CHANGED);
        assertThat(tryApply(putWithNewLeaseRequest("a", 0, 1).setTerm(1))).isTrue();
    }

    @Test
    void znode_write_from_another_term_is_rejected() {
        assertThat(store.apply(Kind.TREE, TreeRequest.newBuilder().setTerm(2).build())
                        .error())
                .isEqualTo(KvError.LEADER_CHANGED);
        assertThat(store.apply(Kind.TREE, TreeRequest.newBuilder().setTerm(1).build())
                        .isError())
                .isFalse();
    }

    @Test
    void key_that_moves_to_a_new_lease_survives_the_revocation_of_the_old_one() {
        store.applyAll(List.of(
                store.nextCommand(
                        Kind.ATOMIC_WRITE, putWithNewLeaseRequest("a", 0, 1).build()),
                store.nextCommand(
                        Kind.PUT,
                        PutRequest.newBuilder()
                                .setKey(bytes("other"))
                                .setLease(1)
                                .build()),
                store.nextCommand(
                        Kind.ATOMIC_WRITE,
                        putWithNewLeaseRequest("a", 2, 2).addRevokes(1).build())));

        assertThat(store.get("a").getKvs(0).getLease()).isEqualTo(2);
        assertThat(store.get("other").getCount()).isZero();
        assertThat(store.store().lease(1)).isEmpty();
    }

    @Test
    void key_cannot_be_attached_to_a_lease_that_the_write_revokes() {
        assertThat(applyAtomicWrite(putWithNewLeaseRequest("a", 0, 1).addRevokes(1))
                        .error())
                .isEqualTo(KvError.MALFORMED_COMMAND);
    }

    @Test
    void full_store_accepts_removals_and_writes_that_ignore_the_quota() {
        long revision = applyAtomicWrite(putWithNewLeaseRequest("a", 0, 1)).revision();
        store.apply(
                Kind.ALARM,
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .build());

        assertThat(applyAtomicWrite(putWithNewLeaseRequest("b", 0, 2)).error()).isEqualTo(KvError.NO_SPACE);
        long removed = applyAtomicWrite(removalRequest("a", revision, 1)).revision();

        assertThat(store.get("a").getCount()).isZero();
        assertThat(store.store().lease(1)).isEmpty();
        assertThat(store.range(RangeRequest.newBuilder().setKey(bytes("a")).setRevision(removed - 1))
                        .getKvs(0)
                        .getValue())
                .isEqualTo(bytes("last"));
        assertThat(tryApply(putWithNewLeaseRequest("b", 0, 2).setIgnoresQuota(true)))
                .isTrue();
    }
}
