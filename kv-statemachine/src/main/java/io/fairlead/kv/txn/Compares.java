package io.fairlead.kv.txn;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.mvcc.KeySpace;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.Compare;
import java.util.List;

/** Evaluates the compares of transactions. */
final class Compares {
    private Compares() {}

    /** Returns whether all compares hold now. */
    static boolean areAllSatisfied(KeySpace keySpace, List<Compare> compares) {
        for (Compare compare : compares) {
            if (!isSatisfied(keySpace, compare)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a compare holds for every key of its range; a range without keys counts as one absent key. */
    private static boolean isSatisfied(KeySpace keySpace, Compare compare) {
        KeyRange range = KeyRange.of(
                compare.getKey().toByteArray(), compare.getRangeEnd().toByteArray());
        boolean byValue = compare.getTarget() == Compare.CompareTarget.VALUE;
        byte[] operand = byValue ? compare.getValue().toByteArray() : new byte[0];
        if (range.isSingle()) {
            StoredVersion version = new StoredVersion();
            return keySpace.get(range.from(), 0, byValue, version)
                    ? isSatisfied(compare, version, operand)
                    : isSatisfiedByMissingKey(compare);
        }
        if (compare.getTarget() == Compare.CompareTarget.CREATE
                && compare.getResult() == Compare.CompareResult.EQUAL
                && compare.getCreateRevision() == 0) {
            return keySpace.isEmpty(range);
        }
        boolean[] any = {false};
        boolean[] all = {true};
        keySpace.scan(range, 0, byValue, version -> {
            any[0] = true;
            all[0] = isSatisfied(compare, version, operand);
            return all[0];
        });
        return any[0] ? all[0] : isSatisfiedByMissingKey(compare);
    }

    /**
     * Evaluates a comparison for a missing key. Its version, revisions and lease count as 0, and every value comparison
     * fails.
     */
    private static boolean isSatisfiedByMissingKey(Compare compare) {
        return switch (compare.getTarget()) {
            case VALUE -> false;
            case VERSION -> isSatisfied(compare, Long.compare(0, compare.getVersion()));
            case CREATE -> isSatisfied(compare, Long.compare(0, compare.getCreateRevision()));
            case MOD -> isSatisfied(compare, Long.compare(0, compare.getModRevision()));
            case LEASE -> isSatisfied(compare, Long.compare(0, compare.getLease()));
            default -> isSatisfied(compare, 0);
        };
    }

    private static boolean isSatisfied(Compare compare, StoredVersion version, byte[] operand) {
        return switch (compare.getTarget()) {
            case VALUE -> isSatisfied(compare, version.compareValue(operand));
            case VERSION -> isSatisfied(compare, Long.compare(version.version(), compare.getVersion()));
            case CREATE -> isSatisfied(compare, Long.compare(version.createRevision(), compare.getCreateRevision()));
            case MOD -> isSatisfied(compare, Long.compare(version.modRevision(), compare.getModRevision()));
            case LEASE -> isSatisfied(compare, Long.compare(version.lease(), compare.getLease()));
            default -> isSatisfied(compare, 0);
        };
    }

    private static boolean isSatisfied(Compare compare, int order) {
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            default -> true;
        };
    }
}
