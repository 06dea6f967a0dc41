package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.ExpireLeasesResponse;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how applied commands change leases and their attached keys. */
class LeaseTest {
    private static final int TERM = 1; // TestStore applies all commands in this term.

    @TempDir
    Path directory;

    private TestStore store;

    @BeforeEach
    void open() {
        store = new TestStore(directory.resolve("kv"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private KvResult grantLease(long id, long seconds) {
        return store.apply(
                KvCommand.Kind.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
    }

    private KvResult revokeLease(long id) {
        return store.apply(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private KvResult expireLeases(long term, Long... ids) {
        return store.apply(
                KvCommand.Kind.LEASE_EXPIRE,
                ExpireLeasesRequest.newBuilder()
                        .setTerm(term)
                        .addAllIDs(List.of(ids))
                        .build());
    }

    private static long expiredCount(KvResult result) {
        return result.toMessage(TestStore.HEADER, ExpireLeasesResponse.parser()).getExpired();
    }

    private KvResult checkpointLease(long term, long id, long seconds) {
        LeaseCheckpoint checkpoint =
                LeaseCheckpoint.newBuilder().setID(id).setRemainingTTL(seconds).build();
        return store.apply(
                KvCommand.Kind.LEASE_CHECKPOINT,
                CheckpointLeasesRequest.newBuilder()
                        .setTerm(term)
                        .addCheckpoints(checkpoint)
                        .build());
    }

    private static PutRequest.Builder putRequest(String key, long lease) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v")).setLease(lease);
    }

    private List<String> attachedKeys(long lease) {
        List<String> keys = new ArrayList<>();
        store.store().leaseKeys(lease, key -> keys.add(new String(key, StandardCharsets.ISO_8859_1)));
        return keys;
    }

    private List<Lease> listLeases() {
        List<Lease> leases = new ArrayList<>();
        store.store().leases(Long.MIN_VALUE, leases::add);
        return leases;
    }

    private List<String> changesFrom(long from) {
        List<String> changes = new ArrayList<>();
        store.store()
                .changes(
                        KeyRange.all(),
                        from,
                        false,
                        event -> changes.add(event.getKv().getModRevision()
                                + (event.getType() == Event.EventType.PUT ? " PUT " : " DELETE ")
                                + event.getKv().getKey().toStringUtf8()));
        return changes;
    }

    @Nested
    class Grants {
        @Test
        void grant_creates_a_lease_without_increasing_the_revision() {
            LeaseGrantResponse response = grantLease(7, 60).toMessage(TestStore.HEADER, LeaseGrantResponse.parser());

            assertThat(response.getID()).isEqualTo(7);
            assertThat(response.getTTL()).isEqualTo(60);
            assertThat(response.getHeader().getRevision()).isEqualTo(1);
            assertThat(store.store().lease(7)).contains(new Lease(7, 60, 0));
        }

        @Test
        void grant_with_an_existing_lease_id_is_rejected() {
            grantLease(7, 60);

            assertThat(grantLease(7, 5).error()).isEqualTo(KvError.LEASE_EXISTS);
            assertThat(listLeases()).containsExactly(new Lease(7, 60, 0));
        }

        @Test
        void grant_with_a_ttl_above_285_years_is_rejected() {
            assertThat(grantLease(7, 9_000_000_001L).error()).isEqualTo(KvError.LEASE_TTL_TOO_LARGE);
            assertThat(grantLease(7, 9_000_000_000L).isError()).isFalse();
        }

        @Test
        void lease_id_may_be_negative() {
            grantLease(5, 60);
            grantLease(-5, 60);

            assertThat(listLeases()).extracting(Lease::id).containsExactly(-5L, 5L);
        }
    }

    @Nested
    class Puts {
        @Test
        void put_with_an_unknown_lease_is_rejected() {
            KvResult result = store.apply(KvCommand.Kind.PUT, putRequest("a", 7).build());

            assertThat(result.error()).isEqualTo(KvError.LEASE_NOT_FOUND);
            assertThat(store.get("a").getCount()).isZero();
        }

        @Test
        void put_attaches_the_key_to_the_lease() {
            grantLease(7, 60);
            store.put(putRequest("b", 7));
            store.put(putRequest("a", 7));

            assertThat(attachedKeys(7)).containsExactly("a", "b");
            assertThat(store.get("a").getKvs(0).getLease()).isEqualTo(7);
        }

        @Test
        void put_moves_the_key_to_another_lease_or_detaches_it() {
            grantLease(7, 60);
            grantLease(8, 60);
            store.put(putRequest("a", 7));
            store.put(putRequest("b", 7));
            store.put(putRequest("a", 8));
            store.put(putRequest("b", 0));

            assertThat(attachedKeys(7)).isEmpty();
            assertThat(attachedKeys(8)).containsExactly("a");
        }

        @Test
        void put_with_ignore_lease_keeps_the_current_lease() {
            grantLease(7, 60);
            store.put(putRequest("a", 7));
            store.put(putRequest("a", 0).setIgnoreLease(true));

            assertThat(attachedKeys(7)).containsExactly("a");
            assertThat(store.get("a").getKvs(0).getLease()).isEqualTo(7);
        }
    }

    @Test
    void deleted_key_is_detached_from_its_lease() {
        grantLease(7, 60);
        store.put(putRequest("a", 7));
        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("a")));
        store.put(putRequest("a", 0));

        assertThat(attachedKeys(7)).isEmpty();
        revokeLease(7);
        assertThat(store.get("a").getCount()).isEqualTo(1);
    }

    @Test
    void transaction_compares_leases_and_attaches_keys() {
        grantLease(7, 60);
        Compare isFree = Compare.newBuilder()
                .setKey(bytes("a"))
                .setTarget(Compare.CompareTarget.LEASE)
                .setLease(0)
                .build();
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(isFree)
                .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("a", 7)));

        assertThat(store.txn(txn).getSucceeded()).isTrue();
        assertThat(store.txn(txn).getSucceeded()).isFalse();
        assertThat(attachedKeys(7)).containsExactly("a");
    }

    @Nested
    class Revocations {
        @Test
        void revoke_deletes_attached_keys_in_key_order_in_one_revision() {
            grantLease(7, 60);
            store.put(putRequest("c", 7));
            store.put(putRequest("a", 7));
            store.put(putRequest("b", 0));

            KvResult result = revokeLease(7);

            assertThat(result.revision()).isEqualTo(5);
            assertThat(changesFrom(5)).containsExactly("5 DELETE a", "5 DELETE c");
            assertThat(listLeases()).isEmpty();
            assertThat(attachedKeys(7)).isEmpty();
        }

        @Test
        void revoke_sees_earlier_commands_of_the_same_batch() {
            store.applyAll(List.of(
                    store.nextCommand(
                            KvCommand.Kind.LEASE_GRANT,
                            LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build()),
                    store.nextCommand(KvCommand.Kind.PUT, putRequest("a", 7).build()),
                    store.nextCommand(
                            KvCommand.Kind.LEASE_REVOKE,
                            LeaseRevokeRequest.newBuilder().setID(7).build()),
                    store.nextCommand(KvCommand.Kind.PUT, putRequest("b", 7).build())));

            assertThat(changesFrom(2)).containsExactly("2 PUT a", "3 DELETE a");
        }

        @Test
        void revoking_a_lease_without_keys_does_not_increase_the_revision() {
            grantLease(7, 60);

            assertThat(revokeLease(7).revision()).isEqualTo(1);
        }

        @Test
        void revoking_an_unknown_lease_is_rejected() {
            assertThat(revokeLease(7).error()).isEqualTo(KvError.LEASE_NOT_FOUND);
            assertThat(revokeLease(0).error()).isEqualTo(KvError.LEASE_NOT_FOUND);
        }

        @Test
        @Tag("extended")
        void revoking_a_lease_with_many_keys_deletes_each_once_in_one_revision() {
            grantLease(7, 60);
            attachKeys(7, 12_500);

            long before = store.store().currentRevision();

            assertThat(revokeLease(7).revision()).isEqualTo(before + 1);
            assertThat(changesFrom(before + 1)).hasSize(12_500).doesNotHaveDuplicates();
            assertThat(attachedKeys(7)).isEmpty();
            assertThat(store.range(countAllKeysRequest()).getCount()).isZero();
            assertThat(listLeases()).isEmpty();
        }
    }

    @Nested
    class Expiries {
        @Test
        void expiry_uses_one_revision_per_lease_and_skips_unknown_leases() {
            grantLease(7, 60);
            grantLease(8, 60);
            store.put(putRequest("a", 8));
            store.put(putRequest("b", 7));

            assertThat(expiredCount(expireLeases(TERM, 7L, 9L, 8L))).isEqualTo(3);

            assertThat(changesFrom(4)).containsExactly("4 DELETE b", "5 DELETE a");
            assertThat(listLeases()).isEmpty();
        }

        @Test
        void expiry_from_another_term_is_rejected() {
            grantLease(7, 60);

            assertThat(expireLeases(TERM - 1, 7L).error()).isEqualTo(KvError.LEADER_CHANGED);

            assertThat(listLeases()).hasSize(1);
        }

        @Test
        void expiry_deletes_ten_thousand_keys_in_one_revision() {
            grantLease(7, 60);
            attachKeys(7, 10_000);
            long before = store.store().currentRevision();

            assertThat(expireLeases(TERM, 7L).revision()).isEqualTo(before + 1);

            assertThat(store.range(countAllKeysRequest()).getCount()).isZero();
        }

        @Test
        @Tag("extended")
        void expiry_of_more_than_ten_thousand_keys_takes_several_commands() {
            grantLease(7, 60);
            grantLease(8, 60);
            grantLease(9, 60);
            attachKeys(7, 10_001);

            assertThat(expiredCount(expireLeases(TERM, 8L, 7L, 9L))).isEqualTo(1);
            assertThat(store.store().lease(7).orElseThrow().isExpired()).isTrue();
            int commands = 1;
            while (expiredCount(expireLeases(TERM, 7L, 9L)) == 0) {
                commands++;
            }
            assertThat(commands).isBetween(50, 200);
            assertThat(listLeases()).isEmpty();
            assertThat(store.range(countAllKeysRequest()).getCount()).isZero();
        }
    }

    @Nested
    class Checkpoints {
        @Test
        void checkpoint_sets_the_remaining_ttl_until_it_is_cleared() {
            grantLease(7, 60);

            checkpointLease(TERM, 7, 20);
            assertThat(store.store().lease(7).orElseThrow().remainingSeconds()).isEqualTo(20);

            checkpointLease(TERM, 7, 0);
            assertThat(store.store().lease(7).orElseThrow().remainingSeconds()).isEqualTo(60);
        }

        @Test
        void checkpoint_from_another_term_is_rejected() {
            grantLease(7, 60);

            assertThat(checkpointLease(TERM + 1, 7, 20).error()).isEqualTo(KvError.LEADER_CHANGED);

            assertThat(store.store().lease(7).orElseThrow().remainingSeconds()).isEqualTo(60);
        }
    }

    private void attachKeys(long lease, int count) {
        for (int from = 0; from < count; from += 100) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = from; i < from + 100; i++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("key-" + i, lease)));
            }
            store.txn(txn);
        }
    }

    private static RangeRequest.Builder countAllKeysRequest() {
        return RangeRequest.newBuilder()
                .setKey(bytes("\0"))
                .setRangeEnd(bytes("\0"))
                .setCountOnly(true);
    }
}
