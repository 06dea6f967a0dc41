package io.fairlead.kv;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates random requests on a few adjacent keys, so that they often hit range boundaries and successor keys. */
final class RandomRequests {
    private static final long[] LEASES = {1, 2, -3};

    private final Random random;
    private final List<ByteString> keys = new ArrayList<>();
    private final boolean withLargeValues;

    RandomRequests(Random random, boolean isLarge) {
        this.random = random;
        withLargeValues = isLarge;
        for (String key : new String[] {
            "\0",
            "\0\0",
            "\0\1",
            "a",
            "a\0",
            "a\0\0",
            "a\0\1",
            "a\0\u00ff",
            "a\u00ff",
            "ab",
            "b",
            "b\u00ff\u00ff",
            "\u00ff",
            "\u00ff\u00ff"
        }) {
            keys.add(TestStore.bytes(key));
        }
        keys.add(TestStore.bytes("k".repeat(isLarge ? 1024 : 64)));
        for (int i = 0; i < (isLarge ? 30 : 6); i++) {
            keys.add(TestStore.bytes("dir/" + i));
        }
    }

    ByteString randomKey() {
        return keys.get(random.nextInt(keys.size()));
    }

    ByteString randomRangeEnd() {
        return switch (random.nextInt(5)) {
            case 0, 1 -> ByteString.EMPTY;
            case 2 -> TestStore.bytes("\0");
            default -> randomKey();
        };
    }

    ByteString randomValue() {
        int size = switch (random.nextInt(withLargeValues ? 12 : 6)) {
            case 0 -> 0;
            case 6 -> 1024;
            case 7 -> 1025;
            case 8 -> 5000;
            default -> 1 + random.nextInt(8);
        };
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    PutRequest randomPut() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(randomKey()).setPrevKv(randomOneIn(3));
        if (randomOneIn(8)) {
            put.setIgnoreValue(true);
        } else {
            put.setValue(randomValue());
        }
        if (randomOneIn(12)) {
            put.setIgnoreLease(true);
        } else if (randomOneIn(3)) {
            put.setLease(randomLeaseId());
        }
        return put.build();
    }

    /** Returns a random lease ID from a small set, so that the lease usually exists. */
    long randomLeaseId() {
        return randomOneIn(60) ? 77 : LEASES[random.nextInt(LEASES.length)];
    }

    /** Returns a random lease grant with a TTL too long to expire during a test. Some exceed the maximum TTL. */
    LeaseGrantRequest randomLeaseGrant() {
        long seconds = randomOneIn(20) ? 9_000_000_001L : 5_000 + random.nextInt(3);
        return LeaseGrantRequest.newBuilder()
                .setID(randomLeaseId())
                .setTTL(seconds)
                .build();
    }

    LeaseRevokeRequest randomLeaseRevoke() {
        return LeaseRevokeRequest.newBuilder()
                .setID(randomOneIn(20) ? 0 : randomLeaseId())
                .build();
    }

    DeleteRangeRequest randomDelete() {
        return DeleteRangeRequest.newBuilder()
                .setKey(randomKey())
                .setRangeEnd(randomOneIn(2) ? ByteString.EMPTY : randomRangeEnd())
                .setPrevKv(randomOneIn(2))
                .build();
    }

    RangeRequest randomRange(long newest, long compacted) {
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(randomKey())
                .setRangeEnd(randomRangeEnd())
                .setKeysOnly(randomOneIn(4))
                .setCountOnly(randomOneIn(6))
                .setSerializable(randomOneIn(3));
        if (randomOneIn(2)) {
            range.setLimit(random.nextInt(6));
        }
        if (randomOneIn(2)) {
            range.setRevision(randomRevision(newest, compacted));
        }
        if (randomOneIn(3)) {
            range.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
        }
        if (randomOneIn(4)) {
            long bound = randomRevision(newest, compacted);
            switch (random.nextInt(4)) {
                case 0 -> range.setMinModRevision(bound);
                case 1 -> range.setMaxModRevision(bound);
                case 2 -> range.setMinCreateRevision(bound);
                default -> range.setMaxCreateRevision(bound);
            }
        }
        return range.build();
    }

    /** Returns a random transaction that passes request validation. */
    TxnRequest randomTxn(long newest, long compacted) {
        while (true) {
            TxnRequest txn = randomTxn(newest, compacted, 3).build();
            if (KvRequests.validate(txn).isEmpty()) {
                return txn;
            }
        }
    }

    /** Returns a random transaction that may be invalid. */
    TxnRequest.Builder randomTxn(long newest, long compacted, int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(randomCompare(newest, compacted));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            txn.addSuccess(randomOp(newest, compacted, depth));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            txn.addFailure(randomOp(newest, compacted, depth));
        }
        return txn;
    }

    private RequestOp randomOp(long newest, long compacted, int depth) {
        RequestOp.Builder op = RequestOp.newBuilder();
        switch (random.nextInt(depth > 0 ? 8 : 6)) {
            case 0, 1 -> op.setRequestRange(randomRange(newest, compacted));
            case 2 -> op.setRequestDeleteRange(randomDelete());
            case 3, 4, 5 -> op.setRequestPut(randomPut());
            default -> op.setRequestTxn(randomTxn(newest, compacted, depth - 1));
        }
        return op.build();
    }

    private Compare randomCompare(long newest, long compacted) {
        Compare.Builder compare = Compare.newBuilder()
                .setKey(randomKey())
                .setResultValue(random.nextInt(4))
                .setTargetValue(random.nextInt(5));
        if (randomOneIn(3)) {
            compare.setRangeEnd(randomRangeEnd());
        }
        switch (compare.getTarget()) {
            case VERSION -> compare.setVersion(random.nextInt(3));
            case CREATE -> compare.setCreateRevision(randomOneIn(3) ? 0 : randomRevision(newest, compacted));
            case MOD -> compare.setModRevision(randomOneIn(3) ? 0 : randomRevision(newest, compacted));
            case VALUE -> compare.setValue(randomValue());
            default -> compare.setLease(randomOneIn(2) ? 0 : randomLeaseId());
        }
        return compare.build();
    }

    /** Returns a random revision that is usually readable, but sometimes compacted or in the future. */
    long randomRevision(long newest, long compacted) {
        long oldest = Math.max(1, compacted);
        return oldest - 1 + random.nextInt((int) (newest - oldest) + 3);
    }

    private boolean randomOneIn(int bound) {
        return random.nextInt(bound) == 0;
    }
}
