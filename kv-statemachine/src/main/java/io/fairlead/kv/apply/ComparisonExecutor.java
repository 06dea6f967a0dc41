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
 * Judges whose store is right: the one that most voters have. The log decides, so all members judge alike, whoever leads
 * meanwhile.
 *
 * <p><b>Threads:</b> the applier.
 */
public final class ComparisonExecutor {
    /** The alarm that stops all writes, because no hash has a majority. */
    private static final AlarmMember NO_MAJORITY =
            AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).build();

    private final StoreWriter store;
    private final List<StoreHashRequest> found = new ArrayList<>();

    /** Changes go to {@code store}. */
    public ComparisonExecutor(StoreWriter store) {
        this.store = store;
    }

    /** Begins a comparison; one that is under way is given up. */
    public KvResult begin(CompareStoresRequest request, long index) {
        store.comparisons()
                .set(withoutHashes()
                        .setIndex(index)
                        .addAllVoters(request.getVotersList())
                        .build());
        return KvResult.of(store.keys().revision());
    }

    /** Cancels the comparison in progress, whose hashes are from before a repair, and requests a new one for an alarm. */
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

    /** Takes what a member has; those of earlier comparisons, and what was said before, change nothing. */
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

    /** Nobody can tell who is right: nothing is changed any more until somebody has looked. */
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

    /** Whoever cannot read its store does not dispute what the others have. */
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

    /** Whether most voters have reported the same hash in the same comparison. */
    public static boolean confirms(StoreComparison comparison, StoreHashRequest hash) {
        Long right = rightIn(comparison);
        return right != null && right == hash.getHash() && comparison.getIndex() == hash.getIndex();
    }

    /** What most voters have; null if that is not known, or there is no such thing. */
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

    /** Which stores were found to be wrong since this was asked before. */
    public List<StoreHashRequest> takeFound() {
        if (found.isEmpty()) {
            return List.of();
        }
        List<StoreHashRequest> taken = List.copyOf(found);
        found.clear();
        return taken;
    }
}
