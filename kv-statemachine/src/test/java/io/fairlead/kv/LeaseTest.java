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

    private KvResult grant(long id, long seconds) {
        return store.apply(
                KvCommand.Kind.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
    }

    private KvResult revoke(long id) {
        return store.apply(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private KvResult expire(long term, Long... ids) {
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

    private KvResult checkpoint(long term, long id, long seconds) {
        LeaseCheckpoint checkpoint =
                LeaseCheckpoint.newBuilder().setID(id).setRemainingTTL(seconds).build();
        return store.apply(
                KvCommand.Kind.LEASE_CHECKPOINT,
                CheckpointLeasesRequest.newBuilder()
                        .setTerm(term)
                        .addCheckpoints(checkpoint)
                        .build());
    }

    private static PutRequest.Builder put(String key, long lease) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v")).setLease(lease);
    }

    private List<String> attachedKeys(long lease) {
        List<String> keys = new ArrayList<>();
        store.store().leaseKeys(lease, key -> keys.add(new String(key, StandardCharsets.ISO_8859_1)));
        return keys;
    }

    private List<Lease> leases() {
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
            LeaseGrantResponse response = grant(7, 60).toMessage(TestStore.HEADER, LeaseGrantResponse.parser());

            assertThat(response.getID()).isEqualTo(7);
            assertThat(response.getTTL()).isEqualTo(60);
            assertThat(response.getHeader().getRevision()).isEqualTo(1);
            assertThat(store.store().lease(7)).contains(new Lease(7, 60, 0));
        }

        @Test
        void grant_with_an_existing_lease_id_is_rejected() {
            grant(7, 60);

            assertThat(grant(7, 5).error()).isEqualTo(KvError.LEASE_EXISTS);
            assertThat(leases()).containsExactly(new Lease(7, 60, 0));
        }

        @Test
        void grant_with_a_ttl_above_285_years_is_rejected() {
            assertThat(grant(7, 9_000_000_001L).error()).isEqualTo(KvError.LEASE_TTL_TOO_LARGE);
            assertThat(grant(7, 9_000_000_000L).isError()).isFalse();
        }

        @Test
        void lease_id_may_be_negative() {
            grant(5, 60);
            grant(-5, 60);

            assertThat(leases()).extracting(Lease::id).containsExactly(-5L, 5L);
        }
    }

    @Nested
    class Puts {
        @Test
        void put_with_an_unknown_lease_is_rejected() {
            KvResult result = store.apply(KvCommand.Kind.PUT, put("a", 7).build());

            assertThat(result.error()).isEqualTo(KvError.LEASE_NOT_FOUND);
            assertThat(store.get("a").getCount()).isZero();
        }

        @Test
        void put_attaches_the_key_to_the_lease() {
            grant(7, 60);
            store.put(put("b", 7));
            store.put(put("a", 7));

            assertThat(attachedKeys(7)).containsExactly("a", "b");
            assertThat(store.get("a").getKvs(0).getLease()).isEqualTo(7);
        }

        @Test
        void put_moves_the_key_to_another_lease_or_detaches_it() {
            grant(7, 60);
            grant(8, 60);
            store.put(put("a", 7));
            store.put(put("b", 7));
            store.put(put("a", 8));
            store.put(put("b", 0));

            assertThat(attachedKeys(7)).isEmpty();
            assertThat(attachedKeys(8)).containsExactly("a");
        }

        @Test
        void put_with_ignore_lease_keeps_the_current_lease() {
            grant(7, 60);
            store.put(put("a", 7));
            store.put(put("a", 0).setIgnoreLease(true));

            assertThat(attachedKeys(7)).containsExactly("a");
            assertThat(store.get("a").getKvs(0).getLease()).isEqualTo(7);
        }
    }

    @Test
    void deleted_key_is_detached_from_its_lease() {
        grant(7, 60);
        store.put(put("a", 7));
        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("a")));
        store.put(put("a", 0));

        assertThat(attachedKeys(7)).isEmpty();
        revoke(7);
        assertThat(store.get("a").getCount()).isEqualTo(1);
    }

    @Test
    void transaction_compares_leases_and_attaches_keys() {
        grant(7, 60);
        Compare isFree = Compare.newBuilder()
                .setKey(bytes("a"))
                .setTarget(Compare.CompareTarget.LEASE)
                .setLease(0)
                .build();
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(isFree)
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("a", 7)));

        assertThat(store.txn(txn).getSucceeded()).isTrue();
        assertThat(store.txn(txn).getSucceeded()).isFalse();
        assertThat(attachedKeys(7)).containsExactly("a");
    }

    @Nested
    class Revocations {
        @Test
        void revoke_deletes_attached_keys_in_key_order_in_one_revision() {
            grant(7, 60);
            store.put(put("c", 7));
            store.put(put("a", 7));
            store.put(put("b", 0));

            KvResult result = revoke(7);

            assertThat(result.revision()).isEqualTo(5);
            assertThat(changesFrom(5)).containsExactly("5 DELETE a", "5 DELETE c");
            assertThat(leases()).isEmpty();
            assertThat(attachedKeys(7)).isEmpty();
        }

        @Test
        void revoke_sees_earlier_commands_of_the_same_batch() {
            store.applyAll(List.of(
                    store.command(
                            KvCommand.Kind.LEASE_GRANT,
                            LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build()),
                    store.command(KvCommand.Kind.PUT, put("a", 7).build()),
                    store.command(
                            KvCommand.Kind.LEASE_REVOKE,
                            LeaseRevokeRequest.newBuilder().setID(7).build()),
                    store.command(KvCommand.Kind.PUT, put("b", 7).build())));

            assertThat(changesFrom(2)).containsExactly("2 PUT a", "3 DELETE a");
        }

        @Test
        void revoking_a_lease_without_keys_does_not_increase_the_revision() {
            grant(7, 60);

            assertThat(revoke(7).revision()).isEqualTo(1);
        }

        @Test
        void revoking_an_unknown_lease_is_rejected() {
            assertThat(revoke(7).error()).isEqualTo(KvError.LEASE_NOT_FOUND);
            assertThat(revoke(0).error()).isEqualTo(KvError.LEASE_NOT_FOUND);
        }

        @Test
        void revoking_a_lease_with_many_keys_deletes_each_once_in_one_revision() {
            grant(7, 60);
            attachKeys(7, 12_500);

            long before = store.store().currentRevision();

            assertThat(revoke(7).revision()).isEqualTo(before + 1);
            assertThat(changesFrom(before + 1)).hasSize(12_500).doesNotHaveDuplicates();
            assertThat(attachedKeys(7)).isEmpty();
            assertThat(store.range(countAllKeysRequest()).getCount()).isZero();
            assertThat(leases()).isEmpty();
        }
    }

    @Nested
    class Expiries {
        @Test
        void expiry_uses_one_revision_per_lease_and_skips_unknown_leases() {
            grant(7, 60);
            grant(8, 60);
            store.put(put("a", 8));
            store.put(put("b", 7));

            assertThat(expiredCount(expire(TERM, 7L, 9L, 8L))).isEqualTo(3);

            assertThat(changesFrom(4)).containsExactly("4 DELETE b", "5 DELETE a");
            assertThat(leases()).isEmpty();
        }

        @Test
        void checkpoint_from_another_term_is_rejected() {
            grant(7, 60);

            assertThat(expire(TERM - 1, 7L).error()).isEqualTo(KvError.LEADER_CHANGED);

            assertThat(leases()).hasSize(1);
        }

        @Test
        void expiry_deletes_ten_thousand_keys_in_one_revision() {
            grant(7, 60);
            attachKeys(7, 10_000);
            long before = store.store().currentRevision();

            assertThat(expire(TERM, 7L).revision()).isEqualTo(before + 1);

            assertThat(store.range(countAllKeysRequest()).getCount()).isZero();
        }

        @Test
        void expiry_of_more_than_ten_thousand_keys_takes_several_commands() {
            grant(7, 60);
            grant(8, 60);
            grant(9, 60);
            attachKeys(7, 10_001);

            assertThat(expiredCount(expire(TERM, 8L, 7L, 9L))).isEqualTo(1);
            assertThat(store.store().lease(7).orElseThrow().isExpired()).isTrue();
            int commands = 1;
            while (expiredCount(expire(TERM, 7L, 9L)) == 0) {
                commands++;
            }
            assertThat(commands).isBetween(50, 200);
            assertThat(leases()).isEmpty();
            assertThat(store.range(countAllKeysRequest()).getCount()).isZero();
        }
    }

    @Nested
    class Checkpoints {
        @Test
        void checkpoint_sets_the_remaining_ttl_until_it_is_cleared() {
            grant(7, 60);

            checkpoint(TERM, 7, 20);
            assertThat(store.store().lease(7).orElseThrow().remainingSeconds()).isEqualTo(20);

            checkpoint(TERM, 7, 0);
            assertThat(store.store().lease(7).orElseThrow().remainingSeconds()).isEqualTo(60);
        }

        @Test
        void checkpoint_from_another_term_is_rejected() {
            grant(7, 60);

            assertThat(checkpoint(TERM + 1, 7, 20).error()).isEqualTo(KvError.LEADER_CHANGED);

            assertThat(store.store().lease(7).orElseThrow().remainingSeconds()).isEqualTo(60);
        }
    }

    private void attachKeys(long lease, int count) {
        for (int from = 0; from < count; from += 100) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = from; i < from + 100; i++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(put("key-" + i, lease)));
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
