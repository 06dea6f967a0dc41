package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.fairlead.kv.EtcdRecorder.Exchange;
import io.fairlead.kv.EtcdRecorder.Kind;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseLeasesResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.LeaseStatus;
import io.fairlead.kv.proto.LeaseTimeToLiveRequest;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replays random valid and invalid requests, and checks that the store returns exactly the same responses as etcd
 * 3.4.23. The responses were recorded with {@link EtcdRecorder}.
 */
@Tag("extended")
class EtcdGoldenTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 6, 11})
    void responses_match_those_recorded_from_etcd(int recording) throws IOException {
        String name = "/etcd-3.4.23-" + recording + ".gz";
        try (InputStream file = Objects.requireNonNull(EtcdGoldenTest.class.getResourceAsStream(name));
                DataInputStream in = new DataInputStream(new GZIPInputStream(file));
                TestStore store = new TestStore(directory)) {
            int number = 0;
            for (Exchange expected = Exchange.read(in); expected != null; expected = Exchange.read(in)) {
                number++;
                assertThat(executeRecordedRequest(store, expected.kind(), expected.request()))
                        .as("exchange %s: %s", number, expected.describe())
                        .isEqualTo(expected.response());
            }
            assertThat(number).isGreaterThan(500);
        }
    }

    private static Object executeRecordedRequest(TestStore store, Kind kind, byte[] request)
            throws InvalidProtocolBufferException {
        return switch (kind) {
            case PUT -> {
                PutRequest put = PutRequest.parseFrom(request);
                yield validationError(KvRequests.validate(put))
                        .orElseGet(() -> responseOrError(store.apply(KvCommand.Kind.PUT, put), PutResponse.parser()));
            }
            case DELETE -> {
                DeleteRangeRequest delete = DeleteRangeRequest.parseFrom(request);
                yield validationError(KvRequests.validate(delete))
                        .orElseGet(() -> responseOrError(
                                store.apply(KvCommand.Kind.DELETE_RANGE, delete), DeleteRangeResponse.parser()));
            }
            case TXN -> {
                TxnRequest txn = TxnRequest.parseFrom(request);
                yield validationError(KvRequests.validate(txn))
                        .orElseGet(() -> responseOrError(
                                KvRequests.isReadOnly(txn)
                                        ? store.store().txn(txn)
                                        : store.apply(KvCommand.Kind.TXN, txn),
                                TxnResponse.parser()));
            }
            case COMPACT ->
                responseOrError(
                        store.compact(CompactionRequest.parseFrom(request).getRevision()), CompactionResponse.parser());
            case GRANT ->
                responseOrError(
                        store.apply(KvCommand.Kind.LEASE_GRANT, LeaseGrantRequest.parseFrom(request)),
                        LeaseGrantResponse.parser());
            case REVOKE ->
                responseOrError(
                        store.apply(KvCommand.Kind.LEASE_REVOKE, LeaseRevokeRequest.parseFrom(request)),
                        LeaseRevokeResponse.parser());
            case TIME_TO_LIVE -> timeToLiveResponse(store.store(), LeaseTimeToLiveRequest.parseFrom(request));
            case LEASES -> leaseListResponse(store.store());
            case RANGE -> {
                RangeRequest range = RangeRequest.parseFrom(request);
                yield validationError(KvRequests.validate(range))
                        .orElseGet(() -> responseOrError(store.store().range(range), RangeResponse.parser()));
            }
            case HASH -> {
                long revision = HashKVRequest.parseFrom(request).getRevision();
                HashKVResponse hash =
                        store.store().hashKv(revision).toMessage(TestStore.HEADER, HashKVResponse.parser());
                yield hash.toBuilder().clearHashRevision().build(); // etcd 3.4 has no hash_revision field.
            }
        };
    }

    /** Builds a LeaseTimeToLive response without the remaining TTL, which only the leader knows. */
    private static LeaseTimeToLiveResponse timeToLiveResponse(KvStore store, LeaseTimeToLiveRequest request) {
        LeaseTimeToLiveResponse.Builder response =
                LeaseTimeToLiveResponse.newBuilder().setID(request.getID()).setHeader(responseHeader(store));
        Optional<Lease> lease = store.lease(request.getID());
        if (lease.isEmpty()) {
            return response.setTTL(-1).build();
        }
        if (request.getKeys()) {
            store.leaseKeys(request.getID(), key -> {
                response.addKeys(ByteString.copyFrom(key));
                return true;
            });
        }
        return response.setGrantedTTL(lease.get().grantedSeconds()).build();
    }

    private static LeaseLeasesResponse leaseListResponse(KvStore store) {
        LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder().setHeader(responseHeader(store));
        store.leases(Long.MIN_VALUE, lease -> {
            response.addLeases(LeaseStatus.newBuilder().setID(lease.id()));
            return true;
        });
        return response.build();
    }

    private static ResponseHeader responseHeader(KvStore store) {
        return ResponseHeader.newBuilder().setRevision(store.currentRevision()).build();
    }

    private static Optional<Object> validationError(Optional<KvError> error) {
        return error.map(EtcdGoldenTest::describeError);
    }

    private static Object responseOrError(KvResult result, Parser<? extends Message> parser) {
        return result.isError() ? describeError(result.error()) : result.toMessage(TestStore.HEADER, parser);
    }

    private static String describeError(KvError error) {
        return error.grpcCode() + " " + error.message();
    }
}
