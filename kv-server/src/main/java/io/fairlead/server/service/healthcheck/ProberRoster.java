package io.fairlead.server.service.healthcheck;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.MemberNodes;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the probes among the members. A member that knows of a probed check keeps a key with a short lease, and each
 * instance belongs to one of the members that have a key. When a member dies or is cut off its key expires, and only
 * its share moves (rendezvous hashing). A result is committed only if the key of its member is unchanged.
 *
 * <p>A learner takes no share, because it may be in a remote network from which it cannot reach the instances.
 *
 * <p>Below feature level 2 the leader runs all probes, as the members of that level expect.
 *
 * <p><b>Threads:</b> its worker.
 */
final class ProberRoster {
    private static final String KEY_PREFIX = SystemKeys.PROBERS;

    private static final Pattern MEMBER_ID = Pattern.compile("[0-9a-f]{1,16}");

    /** The value of a member's key. It is empty for earlier releases, which do not know {@link ProbeReports}. */
    private static final ByteString READS_REPORTS = ByteString.copyFromUtf8("reports");

    private static final long LEASE_SECONDS = 3;
    private static final long RENEWAL_NANOS = 500_000_000;

    private final Replica replica;
    private final Registry registry;
    private final Worker worker;
    private final Runnable onChange;
    private boolean isNeeded;
    private boolean isRenewing;
    private long lease;
    private long validUntilNanos;
    private List<Long> members = List.of();
    private List<Long> reportReaders = List.of();
    private Map<String, List<Long>> membersByHost = Map.of();
    private @Nullable Share share;
    private long epoch = 1;

    /**
     * An unbroken period in which this member probes.
     *
     * @param term the term in which it is the leader and runs all probes; 0 if the members share them
     * @param keyRevision the revision of its key; 0 if it runs all probes
     * @param sinceEpoch tells periods with the same key apart
     */
    record Share(long term, long keyRevision, long sinceEpoch) {
        boolean isOfLeader() {
            return term != 0;
        }
    }

    /** {@code onChange} runs regularly, and when this member may have got a share. */
    ProberRoster(Replica replica, Registry registry, Worker worker, Runnable onChange) {
        this.replica = replica;
        this.registry = registry;
        this.worker = worker;
        this.onChange = onChange;
    }

    /** Changes whenever the shares do. */
    long epoch() {
        return epoch;
    }

    /** The lease of this member's key; 0 if it has none. */
    long lease() {
        return lease;
    }

    /** This member's share, if it may probe the instance. The first call makes the member apply for a share. */
    @Nullable Share shareWith(Instance instance) {
        if (!isNeeded) {
            isNeeded = true;
            worker.execute(this::tick);
        }
        if (share == null || share.isOfLeader()) {
            return share;
        }
        List<Long> candidates = candidatesFor(instance);
        return candidates.contains(replica.memberId()) && reportReaders.contains(ownerOf(instance.key(), candidates))
                ? share
                : null;
    }

    /** Whether this member probes the instance even while its checks pass. */
    boolean owns(Instance instance) {
        return share != null
                && (share.isOfLeader() || ownerOf(instance.key(), candidatesFor(instance)) == replica.memberId());
    }

    /** Whether all members that may probe an instance agree. One is not enough, unless no other could probe it. */
    boolean allAgree(Instance instance, Predicate<Long> agrees) {
        read();
        List<Long> candidates = candidatesFor(instance);
        boolean needsTwo = localMembers(instance).isEmpty()
                && MemberNodes.membersOf(replica).stream()
                                .filter(member -> !member.getIsLearner())
                                .count()
                        > 1;
        return candidates.size() >= (needsTwo ? 2 : 1) && candidates.stream().allMatch(agrees);
    }

    /**
     * The token for a result about {@code observed}; null if the share has ended or lost the instance. The roster is read
     * after the record, so a record that a later owner has written is never replaced.
     */
    @Nullable FencingToken tokenFor(Share expected, RegisteredInstance observed) {
        read();
        if (!expected.equals(shareWith(observed.instance()))) {
            return null;
        }
        return expected.isOfLeader()
                ? FencingToken.of(observed, expected.term)
                : new FencingToken(
                        replica.term(), observed.revision(), StoreOps.unchanged(ownKey(), expected.keyRevision));
    }

    private List<Long> candidatesFor(Instance instance) {
        return localMembers(instance).orElse(members);
    }

    /** Only a member on the registering host reaches a service that listens on the loopback interface. */
    private Optional<List<Long>> localMembers(Instance instance) {
        return instance.checks().stream()
                .flatMap(check ->
                        Stream.ofNullable(membersByHost.get(check.definition().localHost())))
                .findFirst();
    }

    private Map<String, List<Long>> groupByHost(List<Long> present) {
        return !replica.supports(Feature.LOCAL_PROBING)
                ? Map.of()
                : MemberNodes.membersOf(replica).stream()
                        .filter(member -> present.contains(member.getID()))
                        .collect(Collectors.groupingBy(
                                MemberNodes::addressOf, Collectors.mapping(Member::getID, Collectors.toList())));
    }

    private static long ownerOf(InstanceKey key, List<Long> members) {
        // The hash of a record is not the same in all Java versions.
        int hash = Objects.hash(key.namespace(), key.group(), key.service(), key.id());
        long owner = 0;
        long best = Long.MIN_VALUE;
        for (long member : members) {
            long score = mix(mix(member) + hash);
            if (score >= best) {
                best = score;
                owner = member;
            }
        }
        return owner;
    }

    /** Spreads similar numbers over all values. */
    static long mix(long value) {
        return new SplittableRandom(value).nextLong();
    }

    private String ownKey() {
        return KEY_PREFIX + Long.toHexString(replica.memberId());
    }

    private boolean isShared() {
        return replica.supports(Feature.SHARED_PROBING);
    }

    private void tick() {
        worker.schedule(RENEWAL_NANOS, this::tick);
        read();
        onChange.run();
        if (isShared() && !isRenewing && !replica.raftStatus().isLearner()) {
            renew();
        }
    }

    private void renew() {
        isRenewing = true;
        long startNanos = replica.nanoTime();
        long renewed = lease;
        // A member that lacks the instances, or lags behind, must leave its share to the others.
        CompletionStage<Long> held = registry.snapshot(Caller.SERVER, InstanceKey.all(), Replica.Freshness.LINEARIZABLE)
                .thenCompose(current -> renewed == 0
                        ? join()
                        : replica.renew(Caller.SERVER, renewed).thenApply(seconds -> seconds > 0 ? renewed : 0));
        var unused = held.whenCompleteAsync(
                (current, failure) -> {
                    isRenewing = false;
                    if (failure == null) {
                        lease = current;
                        validUntilNanos = startNanos + TimeUnit.SECONDS.toNanos(LEASE_SECONDS);
                        read();
                        onChange.run();
                    }
                },
                worker::execute);
    }

    /** Writes this member's key, and returns its lease. A full store must still detect failed instances. */
    private CompletionStage<Long> join() {
        long granted = replica.randomId();
        AtomicWriteRequest.Builder write =
                AtomicWriteRequest.newBuilder().setIgnoresQuota(true).setChangesHealth(true);
        write.addGrantsBuilder().setID(granted).setTTL(LEASE_SECONDS);
        write.getTxnBuilder().addSuccess(StoreOps.put(ownKey(), READS_REPORTS, granted));
        return AtomicWrites.execute(replica, Caller.SERVER, write.build()).thenApply(any -> granted);
    }

    /** Brings the roster up to date with this member's store. */
    private void read() {
        if (!isShared()) {
            update(List.of(), replica.leaderTerm(), 0);
            return;
        }
        List<KeyValue> keys = readKeys(StoreOps.prefix(KEY_PREFIX).setLimit(256));
        List<Long> present = new ArrayList<>();
        List<Long> readers = new ArrayList<>();
        long ownRevision = 0;
        for (KeyValue key : keys) {
            String name = key.getKey().toStringUtf8();
            // A key without a lease was not written by a member, and would keep its share for ever.
            if (key.getLease() != 0
                    && MEMBER_ID
                            .matcher(name)
                            .region(KEY_PREFIX.length(), name.length())
                            .matches()) {
                long member = Long.parseUnsignedLong(name.substring(KEY_PREFIX.length()), 16);
                present.add(member);
                if (!key.getValue().isEmpty()) {
                    readers.add(member);
                }
                ownRevision = key.getLease() == lease && name.equals(ownKey()) ? key.getModRevision() : ownRevision;
            }
        }
        if (!readers.equals(reportReaders)) {
            reportReaders = readers;
            epoch++;
        }
        if (ownRevision == 0 && !isRenewing) {
            lease = 0;
        }
        update(present, 0, replica.nanoTime() - validUntilNanos < 0 ? ownRevision : 0);
    }

    /** Reads this member's store. A short local read completes at once. */
    List<KeyValue> readKeys(RangeRequest.Builder range) {
        return ServerReads.localShort(
                        replica, store -> StoreOps.read(store, range).getKvsList())
                .exceptionally(unreadable -> List.of())
                .toCompletableFuture()
                .getNow(List.of());
    }

    private void update(List<Long> present, long term, long keyRevision) {
        boolean hasShare = term != 0 || keyRevision != 0;
        boolean isSame = share == null ? !hasShare : share.term == term && share.keyRevision == keyRevision;
        Map<String, List<Long>> byHost = groupByHost(present);
        if (!isSame || !present.equals(members) || !byHost.equals(membersByHost)) {
            epoch++;
            members = present;
            membersByHost = byHost;
        }
        if (!isSame) {
            share = hasShare ? new Share(term, keyRevision, epoch) : null;
        }
    }
}
