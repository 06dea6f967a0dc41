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
    private final List<StoreHashRequest> found = new ArrayList<>();

    public ComparisonExecutor(StoreWriter store) {
        this.store = store;
    }

    /** Starts a comparison of store hashes, and cancels any that is in progress. */
    public KvResult begin(CompareStoresRequest request, long index) {
        store.comparisons()
                .set(withoutHashes()
                        .setIndex(index)
                        .addAllVoters(request.getVotersList())
                        .build());
        return KvResult.of(store.keys().revision());
    }

    /**
     * Cancels the comparison in progress, whose hashes predate a repair. If the CORRUPT alarm is active, requests a new
     * comparison to recheck it.
     */
    public void storesRepaired() {
        boolean hasAlarm = store.alarms().raised().alarms().contains(NO_MAJORITY);
        store.comparisons().set(withoutHashes().setRechecksAlarm(hasAlarm).build());
    }

    private StoreComparison.Builder withoutHashes() {
        return store.comparisons().newest().toBuilder()
                .clearIndex()
                .clearVoters()
                .clearHashes();
    }

    /** Records a member's store hash. Duplicates and hashes for earlier comparisons are ignored. */
    public KvResult answer(StoreHashRequest said) {
        StoreComparison before = store.comparisons().newest();
        if (said.getIndex() == before.getIndex()
                && before.getHashesList().stream().noneMatch(other -> other.getMember() == said.getMember())) {
            StoreComparison now = before.toBuilder().addHashes(said).build();
            judge(wrongIn(before), now);
        }
        return KvResult.of(store.keys().revision());
    }

    private void judge(List<StoreHashRequest> known, StoreComparison now) {
        List<StoreHashRequest> wrong = wrongIn(now);
        Set<Long> differing = new TreeSet<>(now.getDifferingList());
        boolean isComplete = answersOfVoters(now).size() == now.getVotersCount();
        if (rightIn(now) != null) {
            if (now.getRechecksAlarm()) {
                clearAlarm();
            }
            now.getHashesList().forEach(hash -> differing.remove(hash.getMember()));
            wrong.forEach(hash -> differing.add(hash.getMember()));
        } else if (isComplete && isDisputed(now)) {
            raiseAlarm();
        }
        wrong.stream().filter(hash -> !known.contains(hash)).forEach(found::add);
        store.comparisons()
                .set(now.toBuilder()
                        .clearDiffering()
                        .addAllDiffering(differing)
                        .setRechecksAlarm(now.getRechecksAlarm() && !isComplete && rightIn(now) == null)
                        .build());
    }

    /** Raises the CORRUPT alarm because no hash has a majority. Writes are rejected until an operator intervenes. */
    private void raiseAlarm() {
        List<AlarmMember> alarms = new ArrayList<>(store.alarms().raised().alarms());
        if (!alarms.contains(NO_MAJORITY)) {
            alarms.add(NO_MAJORITY);
            store.alarms().set(alarms);
        }
    }

    private void clearAlarm() {
        List<AlarmMember> alarms = new ArrayList<>(store.alarms().raised().alarms());
        alarms.remove(NO_MAJORITY);
        store.alarms().set(alarms);
    }

    /** Returns whether voters have reported different hashes. Voters that cannot read their store are ignored. */
    private static boolean isDisputed(StoreComparison comparison) {
        return hashesOfVoters(comparison).stream()
                        .map(StoreHashRequest::getHash)
                        .distinct()
                        .count()
                > 1;
    }

    private static List<StoreHashRequest> hashesOfVoters(StoreComparison comparison) {
        return answersOfVoters(comparison).stream()
                .filter(answer -> !answer.getUnreadable())
                .toList();
    }

    private static List<StoreHashRequest> answersOfVoters(StoreComparison comparison) {
        return comparison.getHashesList().stream()
                .filter(hash -> comparison.getVotersList().contains(hash.getMember()))
                .toList();
    }

    /** Returns whether a majority of the voters have reported this hash in the same comparison. */
    public static boolean confirms(StoreComparison comparison, StoreHashRequest hash) {
        Long right = rightIn(comparison);
        return right != null && right == hash.getHash() && comparison.getIndex() == hash.getIndex();
    }

    /** Returns the hash that a majority of the voters have reported, or null if there is none so far. */
    private static @Nullable Long rightIn(StoreComparison comparison) {
        List<StoreHashRequest> hashes = hashesOfVoters(comparison);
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

    private static List<StoreHashRequest> wrongIn(StoreComparison comparison) {
        Long right = rightIn(comparison);
        return right == null
                ? List.of()
                : comparison.getHashesList().stream()
                        .filter(hash -> hash.getUnreadable() || hash.getHash() != right)
                        .toList();
    }

    /** Returns and clears the store hashes that were found to differ from the majority since the last call. */
    public List<StoreHashRequest> takeFound() {
        if (found.isEmpty()) {
            return List.of();
        }
        List<StoreHashRequest> taken = List.copyOf(found);
        found.clear();
        return taken;
    }
}
