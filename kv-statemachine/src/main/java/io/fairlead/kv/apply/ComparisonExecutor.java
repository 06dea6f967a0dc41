package io.fairlead.kv.apply;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.CompareStoresRequest;
import io.fairlead.kv.proto.StoreComparison;
import io.fairlead.kv.proto.StoreHashRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates corruption checks: the store hash that a majority of the voters report is the correct one. Hashes arrive
 * through the log, so all members reach the same result, even if the leader changes.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class ComparisonExecutor {
    /** The alarm that stops all writes, because no hash has a majority. */
    private static final AlarmMember NO_MAJORITY =
            AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).build();

    private final StoreWriter store;
    private final List<StoreHashRequest> newMismatches = new ArrayList<>();

    public ComparisonExecutor(StoreWriter store) {
        this.store = store;
    }

    /** Starts a comparison of store hashes, and cancels any that is in progress. */
    public KvResult beginComparison(CompareStoresRequest request, long index) {
        store.comparisonTable()
                .set(copyComparisonWithoutHashes()
                        .setIndex(index)
                        .addAllVoters(request.getVotersList())
                        .build());
        return KvResult.of(store.mvccWriter().revision());
    }

    /**
     * Cancels the comparison in progress, whose hashes predate a repair. If the CORRUPT alarm is active, marks it to be
     * rechecked by the next comparison.
     */
    public void onStoresRepaired() {
        boolean hasAlarm = store.alarms().activeAlarms().alarms().contains(NO_MAJORITY);
        store.comparisonTable()
                .set(copyComparisonWithoutHashes().setRechecksAlarm(hasAlarm).build());
    }

    private StoreComparison.Builder copyComparisonWithoutHashes() {
        return store.comparisonTable().latestComparison().toBuilder()
                .clearIndex()
                .clearVoters()
                .clearHashes();
    }

    /** Records a member's store hash. Duplicates and hashes for earlier comparisons are ignored. */
    public KvResult recordHash(StoreHashRequest request) {
        StoreComparison before = store.comparisonTable().latestComparison();
        if (request.getIndex() == before.getIndex()
                && before.getHashesList().stream().noneMatch(other -> other.getMember() == request.getMember())) {
            StoreComparison updated = before.toBuilder().addHashes(request).build();
            evaluateHashes(findMismatches(before), updated);
        }
        return KvResult.of(store.mvccWriter().revision());
    }

    private void evaluateHashes(List<StoreHashRequest> knownMismatches, StoreComparison updated) {
        List<StoreHashRequest> mismatches = findMismatches(updated);
        Set<Long> differing = new TreeSet<>(updated.getDifferingList());
        boolean isComplete = hashReportsOfVoters(updated).size() == updated.getVotersCount();
        if (majorityHash(updated) != null) {
            if (updated.getRechecksAlarm()) {
                clearCorruptAlarm();
            }
            updated.getHashesList().forEach(hash -> differing.remove(hash.getMember()));
            mismatches.forEach(hash -> differing.add(hash.getMember()));
        } else if (isComplete && hasConflictingHashes(updated)) {
            raiseCorruptAlarm();
        }
        mismatches.stream().filter(hash -> !knownMismatches.contains(hash)).forEach(newMismatches::add);
        store.comparisonTable()
                .set(updated.toBuilder()
                        .clearDiffering()
                        .addAllDiffering(differing)
                        .setRechecksAlarm(updated.getRechecksAlarm() && !isComplete && majorityHash(updated) == null)
                        .build());
    }

    /** Raises the CORRUPT alarm because no hash has a majority. Writes are rejected until an operator intervenes. */
    private void raiseCorruptAlarm() {
        List<AlarmMember> alarms = new ArrayList<>(store.alarms().activeAlarms().alarms());
        if (!alarms.contains(NO_MAJORITY)) {
            alarms.add(NO_MAJORITY);
            store.alarms().set(alarms);
        }
    }

    private void clearCorruptAlarm() {
        List<AlarmMember> alarms = new ArrayList<>(store.alarms().activeAlarms().alarms());
        alarms.remove(NO_MAJORITY);
        store.alarms().set(alarms);
    }

    /** Returns whether voters have reported different hashes. Voters that cannot read their store are ignored. */
    private static boolean hasConflictingHashes(StoreComparison comparison) {
        return readableHashesOfVoters(comparison).stream()
                        .map(StoreHashRequest::getHash)
                        .distinct()
                        .count()
                > 1;
    }

    private static List<StoreHashRequest> readableHashesOfVoters(StoreComparison comparison) {
        return hashReportsOfVoters(comparison).stream()
                .filter(report -> !report.getUnreadable())
                .toList();
    }

    private static List<StoreHashRequest> hashReportsOfVoters(StoreComparison comparison) {
        return comparison.getHashesList().stream()
                .filter(hash -> comparison.getVotersList().contains(hash.getMember()))
                .toList();
    }

    /** Returns whether a majority of the voters have reported this hash in the same comparison. */
    public static boolean isConfirmedByMajority(StoreComparison comparison, StoreHashRequest hash) {
        Long majority = majorityHash(comparison);
        return majority != null && majority == hash.getHash() && comparison.getIndex() == hash.getIndex();
    }

    /** Returns the hash that a majority of the voters have reported, or null if there is none so far. */
    private static @Nullable Long majorityHash(StoreComparison comparison) {
        List<StoreHashRequest> hashes = readableHashesOfVoters(comparison);
        for (StoreHashRequest hash : hashes) {
            long equal = hashes.stream()
                    .filter(other -> other.getHash() == hash.getHash())
                    .count();
            if (2 * equal > comparison.getVotersCount()) {
                return hash.getHash();
            }
        }
        return null;
    }

    private static List<StoreHashRequest> findMismatches(StoreComparison comparison) {
        Long majority = majorityHash(comparison);
        return majority == null
                ? List.of()
                : comparison.getHashesList().stream()
                        .filter(hash -> hash.getUnreadable() || hash.getHash() != majority)
                        .toList();
    }

    /** Returns and clears the store hashes that were found to differ from the majority since the last call. */
    public List<StoreHashRequest> takeMismatches() {
        if (newMismatches.isEmpty()) {
            return List.of();
        }
        List<StoreHashRequest> taken = List.copyOf(newMismatches);
        newMismatches.clear();
        return taken;
    }
}
