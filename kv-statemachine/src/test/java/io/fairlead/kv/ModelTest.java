package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies random commands to the store and to a reference model, and compares their responses and random reads after
 * every batch. Between batches, the store is restarted, crashed, compacted, or restored from a snapshot. Use
 * {@code -Dkv.model.batches} to run more batches, and {@code -Dseed} to run one seed.
 */
class ModelTest {
    private static final int BATCHES = Integer.getInteger("kv.model.batches", 150);

    @TempDir
    Path directory;

    static LongStream seeds() {
        Long seed = Long.getLong("seed");
        return seed != null ? LongStream.of(seed) : LongStream.rangeClosed(1, 6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("extended")
    void store_matches_the_reference_model_under_random_commands(long seed) throws IOException {
        try (Run run = new Run(seed)) {
            for (int i = 0; i < BATCHES; i++) {
                run.applyAndCheckRandomBatch();
                run.compareRandomReads();
                if (run.random.nextInt(20) == 0) {
                    run.injectRandomDisruption();
                }
            }
            run.crashAndReplayLog(); // This also replays all unflushed entries.
            run.compareHashes();
        }
    }

    @Test
    void first_seed_matches_the_reference_model() throws IOException {
        store_matches_the_reference_model_under_random_commands(1);
    }

    private final class Run implements AutoCloseable {
        final Random random;
        private final RandomRequests requests;
        private final Model model = new Model();
        private final List<Command> log = new ArrayList<>();
        private int stores = 1;
        private TestStore store = new TestStore(directory.resolve("1"));

        Run(long seed) {
            random = new Random(seed);
            requests = new RandomRequests(random, true);
        }

        void applyAndCheckRandomBatch() {
            List<Command> batch = new ArrayList<>();
            List<MessageLite> batchRequests = new ArrayList<>();
            List<Object> expected = new ArrayList<>();
            for (int i = 1 + random.nextInt(8); i > 0; i--) {
                MessageLite request = randomRequest();
                batchRequests.add(request);
                expected.add(applyToModel(request));
                batch.add(store.nextCommand(commandKindOf(request), request));
            }
            log.addAll(batch);
            List<KvResult> results = store.applyAll(batch);
            for (int i = 0; i < results.size(); i++) {
                assertThat(responseOrError(results.get(i), batchRequests.get(i)))
                        .as("entry %s: %s", batch.get(i).index(), batchRequests.get(i))
                        .isEqualTo(expected.get(i));
            }
        }

        private MessageLite randomRequest() {
            int choice = random.nextInt(100);
            if (choice < 6) {
                return requests.randomLeaseGrant();
            }
            if (choice < 8) {
                return requests.randomLeaseRevoke();
            }
            if (choice < 40) {
                return requests.randomPut();
            }
            if (choice < 60) {
                return requests.randomDelete();
            }
            if (choice < 98) {
                return requests.randomTxn(model.revision(), model.compactedRevision());
            }
            long revision = requests.randomRevision(model.revision(), model.compactedRevision());
            return CompactionRequest.newBuilder().setRevision(revision).build();
        }

        private Object applyToModel(MessageLite request) {
            try {
                if (request instanceof PutRequest put) {
                    return model.put(put);
                } else if (request instanceof DeleteRangeRequest delete) {
                    return model.delete(delete);
                } else if (request instanceof TxnRequest txn) {
                    return model.txn(txn);
                } else if (request instanceof RangeRequest range) {
                    return model.range(range);
                } else if (request instanceof LeaseGrantRequest grant) {
                    return model.grantLease(grant);
                } else if (request instanceof LeaseRevokeRequest revocation) {
                    return model.revokeLease(revocation.getID());
                }
                model.compact(((CompactionRequest) request).getRevision());
                CompactionResponse.Builder response = CompactionResponse.newBuilder();
                response.getHeaderBuilder().setRevision(model.revision());
                return response.build();
            } catch (Model.RejectedException e) {
                return e.error;
            }
        }

        void compareRandomReads() {
            for (int i = 0; i < 5; i++) {
                RangeRequest range = requests.randomRange(model.revision(), model.compactedRevision());
                assertThat(responseOrError(store.store().range(range), range))
                        .as("revision %s: %s", model.revision(), range)
                        .isEqualTo(applyToModel(range));
            }
            TxnRequest txn = requests.randomTxn(model.revision(), model.compactedRevision());
            if (KvRequests.isReadOnly(txn)) {
                assertThat(responseOrError(store.store().txn(txn), txn)).isEqualTo(applyToModel(txn));
            }
            compareLeases();
            assertThat(store.store().currentRevision()).isEqualTo(model.revision());
            assertThat(store.store().compactedRevision()).isEqualTo(model.compactedRevision());
            if (random.nextInt(10) == 0) {
                compareHashes();
            }
        }

        private void compareLeases() {
            List<Lease> leases = new ArrayList<>();
            store.store().leases(Long.MIN_VALUE, leases::add);
            assertThat(leases).containsExactlyElementsOf(model.leases());
            for (long lease : new long[] {requests.randomLeaseId(), 77}) {
                List<ByteString> keys = new ArrayList<>();
                store.store().leaseKeys(lease, key -> keys.add(ByteString.copyFrom(key)));
                assertThat(keys).as("keys of lease %s", lease).isEqualTo(model.keysAttachedTo(lease));
            }
        }

        void compareHashes() {
            long revision = requests.randomRevision(model.revision(), model.compactedRevision());
            KvResult result = store.store().hashKv(revision);
            try {
                int expected = model.hashKv(revision);
                HashKVResponse actual = result.toMessage(TestStore.HEADER, HashKVResponse.parser());
                assertThat(actual.getHash()).as("hash at %s", revision).isEqualTo(expected);
                assertThat(actual.getCompactRevision()).isEqualTo(model.compactedRevision());
            } catch (Model.RejectedException e) {
                assertThat(result.error()).isEqualTo(e.error);
            }
        }

        void injectRandomDisruption() throws IOException {
            switch (random.nextInt(4)) {
                case 0 -> store.reopen();
                case 1 -> crashAndReplayLog();
                case 2 -> store.stateMachine().startFlush();
                default -> restoreIntoNewStore();
            }
        }

        /** Discards unflushed data, then replays the log from the store's durable index. */
        void crashAndReplayLog() {
            long hash = store.store().hash();
            store.crash();
            long durable = store.stateMachine().durableIndex();
            List<Command> replayed = log.subList((int) durable, log.size());
            for (int from = 0; from < replayed.size(); ) {
                int to = Math.min(replayed.size(), from + 1 + random.nextInt(50));
                store.applyAll(replayed.subList(from, to));
                from = to;
            }
            assertThat(store.store().hash()).isEqualTo(hash);
        }

        private void restoreIntoNewStore() throws IOException {
            byte[] snapshot = store.snapshot();
            long hash = store.store().hash();
            long index = store.lastLogIndex();
            store.close();
            stores++;
            store = new TestStore(directory.resolve(Integer.toString(stores)));
            store.put("something", "else");
            store.restore(snapshot, index);
            assertThat(store.store().hash()).isEqualTo(hash);
        }

        private static KvCommand.Kind commandKindOf(MessageLite request) {
            if (request instanceof PutRequest) {
                return KvCommand.Kind.PUT;
            } else if (request instanceof DeleteRangeRequest) {
                return KvCommand.Kind.DELETE_RANGE;
            }
            if (request instanceof LeaseGrantRequest) {
                return KvCommand.Kind.LEASE_GRANT;
            } else if (request instanceof LeaseRevokeRequest) {
                return KvCommand.Kind.LEASE_REVOKE;
            }
            return request instanceof TxnRequest ? KvCommand.Kind.TXN : KvCommand.Kind.COMPACTION;
        }

        private static Object responseOrError(KvResult result, MessageLite request) {
            return result.isError() ? result.error() : result.toMessage(TestStore.HEADER, responseParserFor(request));
        }

        private static Parser<? extends Message> responseParserFor(MessageLite request) {
            if (request instanceof PutRequest) {
                return PutResponse.parser();
            } else if (request instanceof DeleteRangeRequest) {
                return DeleteRangeResponse.parser();
            } else if (request instanceof TxnRequest) {
                return TxnResponse.parser();
            }
            if (request instanceof LeaseGrantRequest) {
                return LeaseGrantResponse.parser();
            } else if (request instanceof LeaseRevokeRequest) {
                return LeaseRevokeResponse.parser();
            }
            return request instanceof RangeRequest ? RangeResponse.parser() : CompactionResponse.parser();
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
