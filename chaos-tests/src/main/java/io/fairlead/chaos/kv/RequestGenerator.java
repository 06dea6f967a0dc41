package io.fairlead.chaos.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.ExpireLeasesResponse;
import io.fairlead.kv.proto.LeaseCheckpointResponse;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Generates random store requests. There are few keys and many are prefixes of others, so requests often conflict.
 * Every written value is unique.
 */
final class RequestGenerator {
    static final int MAX_LONG_TTL_SECONDS = 25;

    private static final int REVISION_SPREAD = 30;
    private static final int LEASES = 6;
    private static final int MAX_TTL_SECONDS = 3;

    /** These leases are never revoked, and last long enough for several leader changes. */
    private static final List<Long> LONG_LEASES = List.of(7L, 8L, -9L);

    private static final double LEASE_PROBABILITY = 0.3;
    private static final int KIND_OFFSET = 1;
    private static final int REQUEST_ID_OFFSET = 2;
    private static final int USER_LENGTH_OFFSET = 26;

    private final Randomness random;
    private final int keys;
    private final int maxPadding;
    private final double upgradeProbability;
    private long nextValue = 1;

    RequestGenerator(Randomness random, int keys, int maxPadding) {
        this.random = random;
        this.keys = keys;
        this.maxPadding = maxPadding;
        upgradeProbability = random.pick(List.of(0.0, 0.01, 1.0, 1.0));
    }

    /** Generates a write request for a store that is near the state of {@code model}. */
    Message nextWrite(StoreModel model, boolean mayGrantLongLease) {
        if (!model.hasLeaseClock() && random.chance(upgradeProbability)) {
            return RaiseFeatureLevelRequest.newBuilder()
                    .setLevel(Feature.LEASE_CLOCK.level())
                    .build();
        }
        long revision = model.revision();
        int kind = random.between(0, 99);
        if (kind < 50) {
            return randomPut(random.chance(0.1));
        }
        if (kind < 65) {
            return randomDelete();
        }
        if (kind < 83) {
            return randomTxn(revision);
        }
        if (kind < 86 && mayGrantLongLease) {
            return LeaseGrantRequest.newBuilder()
                    .setID(random.pick(LONG_LEASES))
                    .setTTL(random.between(MAX_TTL_SECONDS, MAX_LONG_TTL_SECONDS))
                    .build();
        }
        if (kind < 93) {
            return LeaseGrantRequest.newBuilder()
                    .setID(randomLeaseId())
                    .setTTL(random.between(1, MAX_TTL_SECONDS))
                    .build();
        }
        return kind < 96
                ? LeaseRevokeRequest.newBuilder().setID(randomLeaseId()).build()
                : randomCompaction(revision);
    }

    private long randomLeaseId() {
        return random.between(1, LEASES);
    }

    /** Generates a range request for a store that is near {@code revision}. */
    RangeRequest nextRead(long revision) {
        RangeRequest.Builder range = RangeRequest.newBuilder();
        if (random.chance(0.3)) {
            range.setKey(ByteString.copyFromUtf8("\0")).setRangeEnd(ByteString.copyFromUtf8("\0"));
        } else {
            String from = randomKey();
            range.setKey(toByteString(from)).setRangeEnd(randomRangeEnd(from));
        }
        if (random.chance(0.4)) {
            range.setRevision(randomRevisionNear(revision));
        }
        return range.setLimit(random.chance(0.3) ? random.between(1, 3) : 0)
                .setCountOnly(random.chance(0.1))
                .setKeysOnly(random.chance(0.1))
                .build();
    }

    /** Returns a request that reads all keys at a revision. */
    static RangeRequest allKeysRangeRequest(long revision) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("\0"))
                .setRangeEnd(ByteString.copyFromUtf8("\0"))
                .setRevision(revision)
                .build();
    }

    /** Encodes a request as a Raft command. */
    static ByteBuffer encodeCommand(long serial, Message request) {
        return KvCommand.encode(kindOf(request), new KvCommand.Origin(serial, 0, "", 0), request);
    }

    /** Returns the serial number of the request in a command. */
    static long readSerialNumber(ByteBuffer command) {
        return command.getLong(command.position() + REQUEST_ID_OFFSET);
    }

    /** Parses a command about the time of leases. The leader proposes these itself, so they have no serial number. */
    static Message parseLeaderCommand(ByteBuffer command) {
        int start = command.position();
        int request = start + USER_LENGTH_OFFSET + Short.BYTES + command.getShort(start + USER_LENGTH_OFFSET);
        ByteBuffer bytes = command.duplicate().position(request);
        try {
            return switch (command.get(start + KIND_OFFSET)) {
                case 8 -> ExpireLeasesRequest.parseFrom(bytes);
                case 9 -> CheckpointLeasesRequest.parseFrom(bytes);
                case 52 -> LeaseClockRequest.parseFrom(bytes);
                default -> throw new IllegalArgumentException("unexpected command without a serial number");
            };
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static KvCommand.Kind kindOf(Message request) {
        if (request instanceof PutRequest) {
            return KvCommand.Kind.PUT;
        }
        if (request instanceof DeleteRangeRequest) {
            return KvCommand.Kind.DELETE_RANGE;
        }
        if (request instanceof TxnRequest) {
            return KvCommand.Kind.TXN;
        }
        if (request instanceof LeaseGrantRequest) {
            return KvCommand.Kind.LEASE_GRANT;
        }
        if (request instanceof LeaseRevokeRequest) {
            return KvCommand.Kind.LEASE_REVOKE;
        }
        if (request instanceof ExpireLeasesRequest) {
            return KvCommand.Kind.LEASE_EXPIRE;
        }
        if (request instanceof LeaseClockRequest) {
            return KvCommand.Kind.LEASE_CLOCK;
        }
        if (request instanceof RaiseFeatureLevelRequest) {
            return KvCommand.Kind.RAISE_FEATURE_LEVEL;
        }
        return request instanceof CheckpointLeasesRequest ? KvCommand.Kind.LEASE_CHECKPOINT : KvCommand.Kind.COMPACTION;
    }

    /** Returns an empty response of the type that matches a request. */
    static Message emptyResponseFor(Message request) {
        return switch (kindOf(request)) {
            case PUT -> PutResponse.getDefaultInstance();
            case DELETE_RANGE -> DeleteRangeResponse.getDefaultInstance();
            case TXN -> TxnResponse.getDefaultInstance();
            case LEASE_GRANT -> LeaseGrantResponse.getDefaultInstance();
            case LEASE_REVOKE -> LeaseRevokeResponse.getDefaultInstance();
            case LEASE_EXPIRE -> ExpireLeasesResponse.getDefaultInstance();
            case LEASE_CHECKPOINT, LEASE_CLOCK, RAISE_FEATURE_LEVEL -> LeaseCheckpointResponse.getDefaultInstance();
            default -> CompactionResponse.getDefaultInstance();
        };
    }

    private PutRequest randomPut(boolean keepsValue) {
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(toByteString(randomKey())).setPrevKv(random.chance(0.3));
        if (random.chance(0.05)) {
            put.setIgnoreLease(true);
        } else if (random.chance(LEASE_PROBABILITY)) {
            put.setLease(randomLeaseId());
        }
        if (keepsValue) {
            return put.setIgnoreValue(true).build();
        }
        int padding = maxPadding == 0 ? 0 : (int) random.below(maxPadding);
        return put.setValue(toByteString("v" + nextValue++ + ".".repeat(padding)))
                .build();
    }

    private DeleteRangeRequest randomDelete() {
        String from = randomKey();
        return DeleteRangeRequest.newBuilder()
                .setKey(toByteString(from))
                .setRangeEnd(randomRangeEnd(from))
                .setPrevKv(random.chance(0.3))
                .build();
    }

    /**
     * Generates a transaction with one comparison. On success it writes up to two keys with a read in between. On
     * failure it deletes a range and may read a past revision.
     */
    private TxnRequest randomTxn(long revision) {
        PutRequest first = randomPut(random.chance(0.1));
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(randomCompare(revision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(first))
                .addSuccess(RequestOp.newBuilder().setRequestRange(allKeysRangeRequest(0)))
                .addFailure(RequestOp.newBuilder().setRequestDeleteRange(randomDelete()));
        PutRequest second = randomPut(false);
        if (!second.getKey().equals(first.getKey())) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(second));
        }
        if (random.chance(0.3)) {
            txn.addFailure(RequestOp.newBuilder().setRequestRange(allKeysRangeRequest(randomRevisionNear(revision))));
        }
        return txn.build();
    }

    private Compare randomCompare(long revision) {
        Compare.Builder compare = Compare.newBuilder()
                .setKey(toByteString(randomKey()))
                .setResult(random.pick(List.of(
                        Compare.CompareResult.EQUAL,
                        Compare.CompareResult.NOT_EQUAL,
                        Compare.CompareResult.GREATER,
                        Compare.CompareResult.LESS)));
        return switch (random.between(0, 3)) {
            case 0 ->
                compare.setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(random.between(0, 3))
                        .build();
            case 1 ->
                compare.setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(randomRevisionNear(revision))
                        .build();
            case 2 ->
                compare.setTarget(Compare.CompareTarget.LEASE)
                        .setLease(random.chance(0.5) ? 0 : randomLeaseId())
                        .build();
            default ->
                compare.setTarget(Compare.CompareTarget.VALUE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setValue(toByteString("v" + (nextValue - 1)))
                        .build();
        };
    }

    private CompactionRequest randomCompaction(long revision) {
        return CompactionRequest.newBuilder()
                .setRevision(randomRevisionNear(revision))
                .build();
    }

    /** Picks a revision that is usually slightly before {@code revision}, and occasionally after it. */
    private long randomRevisionNear(long revision) {
        return Math.max(1, revision + 2 - random.below(REVISION_SPREAD));
    }

    private String randomKey() {
        return "k" + Long.toString(random.below(keys), 2);
    }

    /** Picks a range end that selects one key, all keys with its prefix, or all keys from it onward. */
    private ByteString randomRangeEnd(String from) {
        return switch (random.between(0, 3)) {
            case 0 -> toByteString(from + "~");
            case 1 -> ByteString.copyFromUtf8("\0");
            default -> ByteString.EMPTY;
        };
    }

    private static ByteString toByteString(String text) {
        return ByteString.copyFrom(text, StandardCharsets.US_ASCII);
    }
}
