package io.fairlead.chaos.kv;

import com.google.protobuf.Message;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.raft.spi.Command;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the stores and the clients' results against a reference model. The model executes each command when the first
 * member applies it, and all members and clients must get the same result.
 *
 * <p>Two checks establish linearizability. Each write's result is the model's at its log index, which follows all
 * writes acknowledged before it was sent. Each read shows a single revision, at least as new as any that a client saw
 * before the read was sent.
 *
 * <p><b>Threads:</b> one.
 */
final class StoreOracle {
    /** The maximum rate of a member's clock, relative to virtual time. */
    private static final double FASTEST_CLOCK = 1.25;

    /** The most that one clock jump may shorten a lease. A member treats a longer jump as a process pause. */
    private static final long LONGEST_UNNOTICED_JUMP = 1_000_000_000;

    /** The revision of the first change. An empty store is at revision 1. */
    private static final long FIRST_CHANGE = 2;

    private record Effect(long index, StoreResult result) {}

    private record State(long revision, long compacted) {}

    private final StoreModel model = new StoreModel();
    private final Map<Long, Message> requests = new HashMap<>();
    private final Map<Long, Effect> effects = new HashMap<>();
    private final TreeMap<Long, State> states = new TreeMap<>();
    private final Map<State, Long> hashes = new HashMap<>();
    private final Set<Long> rejected = new HashSet<>();
    /** For each lease grant, the {@link #fastestClockTime} before which it must not expire. */
    private final Map<Long, Long> promises = new HashMap<>();

    private final Map<Long, Long> grantSendTimes = new HashMap<>();
    private final Map<Long, Long> expiryTimes = new HashMap<>();
    private @Nullable SimCluster<?> cluster;

    StoreOracle() {
        states.put(0L, new State(model.revision(), model.compactedRevision()));
    }

    void attachTo(SimCluster<?> watched) {
        cluster = watched;
    }

    StoreModel model() {
        return model;
    }

    /** Records a request that a client is about to send, and returns its serial number. */
    long recordRequest(Message request) {
        long serial = requests.size() + 1L;
        requests.put(serial, request);
        if (request instanceof LeaseGrantRequest) {
            grantSendTimes.put(serial, fastestClockTime());
        }
        return serial;
    }

    // Checks of the members' stores

    /** Checks the result of a command that a member has applied. */
    void applyToModelAndCompareResult(long member, Command command, KvResult result) {
        long clientSerial = RequestGenerator.readSerialNumber(command.payload());
        long serial = clientSerial == 0 ? -command.index() : clientSerial;
        Message request =
                clientSerial == 0 ? RequestGenerator.parseLeaderCommand(command.payload()) : requests.get(serial);
        if (request == null || rejected.contains(serial)) {
            reportViolation(
                    "S2",
                    "commands take effect once",
                    "command " + serial + " at " + command.index() + " was rejected");
            return;
        }
        Effect effect = effects.get(serial);
        if (effect == null && command.index() > states.lastKey()) {
            if (request instanceof ExpireLeasesRequest expiry && expiry.getTerm() == command.term()) {
                expiry.getIDsList().forEach(this::recordAndCheckLeaseExpiry);
            }
            boolean isNewLease = request instanceof LeaseGrantRequest grant && model.grantNumberOf(grant.getID()) == 0;
            effect = new Effect(command.index(), model.execute(request, command.term()));
            if (isNewLease && request instanceof LeaseGrantRequest grant) {
                long sentAt = Objects.requireNonNull(grantSendTimes.get(serial));
                recordRenewal(grant.getID(), model.grantNumberOf(grant.getID()), sentAt, grant.getTTL());
            }
            effects.put(serial, effect);
            states.put(command.index(), new State(model.revision(), model.compactedRevision()));
        }
        if (effect == null || effect.index != command.index()) {
            reportViolation(
                    "S2", "commands take effect once", "command " + serial + " at " + command.index() + ", " + effect);
            return;
        }
        checkResultMatchesModel(
                member,
                "command " + serial,
                request,
                StoreResult.of(result, RequestGenerator.emptyResponseFor(request)),
                effect.result);
    }

    /**
     * Returns the time on a clock that runs at least as fast as every member's clock. It includes the jumps of
     * monotonic clocks, because a member cannot tell a short jump from elapsed time, so a jump shortens a lease by its
     * length.
     */
    long fastestClockTime() {
        SimCluster<?> watched = Objects.requireNonNull(cluster);
        long jumped = watched.members().values().stream()
                .mapToLong(member -> member.clock().totalJumpNanos(LONGEST_UNNOTICED_JUMP))
                .sum();
        return (long) (watched.scheduler().now() * FASTEST_CLOCK) + jumped;
    }

    /**
     * Records an acknowledged lease renewal. The lease must live for {@code seconds} from the {@link #fastestClockTime} at
     * which the renewal was sent.
     */
    void recordRenewal(long lease, long grant, long sentAt, long seconds) {
        long until = sentAt + seconds * 1_000_000_000;
        promises.merge(grant, until, Math::max);
        long present = model.grantNumberOf(lease);
        if (grant != 0 && present != grant && (present != 0 || !expiryTimes.containsKey(grant))) {
            return; // The lease was revoked or granted again, so the response may refer to the new lease.
        }
        Long end = expiryTimes.get(grant);
        if (end != null && end < until && end > sentAt) {
            reportViolation(
                    "S7",
                    "a renewed lease does not expire early",
                    "lease " + lease + " was renewed and had expired at " + end);
        }
    }

    private void recordAndCheckLeaseExpiry(long lease) {
        SimCluster<?> watched = cluster;
        long grant = model.grantNumberOf(lease);
        if (watched == null || grant == 0) {
            return;
        }
        long now = fastestClockTime();
        expiryTimes.put(grant, now);
        if (promises.getOrDefault(grant, 0L) > now) {
            reportViolation(
                    "S7",
                    "a renewed lease does not expire early",
                    "lease " + lease + " expires at " + now + ", but was renewed until " + promises.get(grant));
        }
    }

    /**
     * Checks that a store reflects exactly the log up to {@code index}, for example after a restart or a snapshot
     * restore.
     */
    void checkRecoveredState(long member, long index, long revision, long compacted) {
        State found = new State(revision, compacted);
        State expected = states.floorEntry(index).getValue();
        if (!found.equals(expected)) {
            reportViolation(
                    "S5",
                    "stores recover their state",
                    "member " + member + " at " + index + " has " + found + ", not " + expected);
        }
    }

    /** Checks that all members with the same compacted revision have the same hash at a revision. */
    void recordAndCompareHash(long member, long revision, long compacted, long hash) {
        Long other = hashes.putIfAbsent(new State(revision, compacted), hash);
        if (other != null && other != hash) {
            reportViolation(
                    "S4",
                    "equal logs make equal stores",
                    "member " + member + " has a different hash at revision " + revision + " compacted at "
                            + compacted);
        }
    }

    // Checks of the clients' results

    /** Records that a write was rejected, and so must never take effect. */
    void recordRejection(long serial) {
        rejected.add(serial);
        if (effects.containsKey(serial)) {
            reportViolation("S2", "commands take effect once", "command " + serial + " was rejected but is in the log");
        }
    }

    /** Checks the result of an acknowledged write, and returns its log index. */
    long checkWrite(long member, long serial, KvResult result, long floor) {
        Effect effect = effects.get(serial);
        Message request = requests.get(serial);
        if (effect == null || request == null || effect.index <= floor) {
            reportViolation(
                    "S3",
                    "histories are linearizable",
                    "command " + serial + " was answered by member " + member + "; its effect is " + effect
                            + ", but index " + floor + " was acknowledged before it was sent");
            return floor;
        }
        checkResultMatchesModel(
                member,
                "command " + serial,
                request,
                StoreResult.of(result, RequestGenerator.emptyResponseFor(request)),
                effect.result);
        return effect.index;
    }

    /**
     * Checks the result of a read.
     *
     * @param floor the lowest revision that the read may show
     */
    void checkRead(long member, RangeRequest range, KvResult result, long floor) {
        if (result.isError()) {
            boolean isValid = result.error() == KvError.FUTURE_REVISION
                    ? range.getRevision() > floor
                    : result.error() == KvError.COMPACTED && range.getRevision() < model.compactedRevision();
            if (!isValid) {
                reportViolation(
                        "S1", "results match the model", "member " + member + " answers " + range + " " + result);
            }
        } else if (result.revision() < floor || result.revision() > model.revision()) {
            reportViolation(
                    "S3",
                    "histories are linearizable",
                    "member " + member + " answers a read at revision " + result.revision() + ", when revision " + floor
                            + " had been seen");
        } else {
            StoreResult found = StoreResult.of(result, RangeResponse.getDefaultInstance());
            checkResultMatchesModel(member, "a read", range, found, model.expectedReadResult(range, result.revision()));
        }
    }

    /** Checks the events that a member returned for the revisions from {@code from} up to the result's revision. */
    void checkPolledEvents(long member, long from, List<Event> events, KvResult result, long compacted) {
        if (result.isError()) {
            if (result.error() != KvError.COMPACTED || from >= model.compactedRevision()) {
                reportViolation(
                        "S6",
                        "watchers miss nothing",
                        "member " + member + " rejects a watch from revision " + from + ": " + result);
            }
            return;
        }
        int next = 0;
        for (long revision = from; revision <= Math.min(result.revision(), model.revision()); revision++) {
            for (Event change : model.eventsAtRevision(revision)) {
                Event expected = revision - 1 >= compacted
                        ? change
                        : change.toBuilder().clearPrevKv().build();
                Event found = next < events.size() ? events.get(next) : null;
                if (!expected.equals(found)) {
                    reportViolation(
                            "S6",
                            "watchers miss nothing",
                            "member " + member + " returns for a watch from revision " + from + " as event " + next
                                    + ": " + found + ", not " + expected);
                    return;
                }
                next++;
            }
        }
        if (next != events.size()) {
            reportViolation(
                    "S6",
                    "watchers miss nothing",
                    "member " + member + " returns for a watch from revision " + from + " on " + events);
        }
    }

    /**
     * Checks the events delivered to a watch on all keys that expects revision {@code from} next. Returns the revision
     * that it expects after them.
     */
    long checkStreamedEvents(long member, long from, List<Event> events) {
        long revision = Math.max(FIRST_CHANGE, from);
        int next = 0;
        while (next < events.size()) {
            List<Event> expected = revision > model.revision() ? List.of() : model.eventsAtRevision(revision);
            List<Event> found = events.subList(next, Math.min(events.size(), next + expected.size()));
            if (expected.isEmpty() || !eventsMatch(expected, found, revision)) {
                reportViolation(
                        "S6",
                        "watchers miss nothing",
                        "member " + member + " delivers for revision " + revision + " " + found + ", not " + expected);
                return revision;
            }
            next += expected.size();
            revision++;
        }
        return revision;
    }

    /**
     * Returns whether two event lists match. A key's previous version may be missing, because it was not requested or
     * was compacted.
     */
    private static boolean eventsMatch(List<Event> expected, List<Event> found, long revision) {
        for (int i = 0; i < expected.size(); i++) {
            Event expectedEvent = expected.get(i);
            if (i >= found.size()
                    || !(expectedEvent.equals(found.get(i))
                            || expectedEvent.toBuilder().clearPrevKv().build().equals(found.get(i)))) {
                return false;
            }
        }
        return revision > 0;
    }

    /** Checks that a watch was cancelled for compaction only if its next revision really was compacted. */
    void checkWatchCompacted(long member, long next, long compacted) {
        if (next >= compacted || compacted > model.compactedRevision()) {
            reportViolation(
                    "S6",
                    "watchers miss nothing",
                    "member " + member + " reports that revision " + next + " is unavailable, compacted at "
                            + compacted);
        }
    }

    private void checkResultMatchesModel(
            long member, String description, Message request, StoreResult found, StoreResult expected) {
        if (!found.equals(expected)) {
            reportViolation(
                    "S1",
                    "results match the model",
                    "member " + member + " answers " + description + ", " + StoreResult.of(request) + ", with " + found
                            + ", not " + expected);
        }
    }

    void reportViolation(String id, String rule, String description) {
        SimCluster<?> watched = cluster;
        if (watched != null) {
            watched.reportFailure(new SafetyViolation(id, rule, description));
        }
    }
}
