package io.fairlead.server.service.healthcheck;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.Instance;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * What the members report to each other about a check that its owner has found critical. A member that reaches the
 * instance becomes the check's <i>substitute</i>, and one that does not <i>votes</i> for the removal. Each report is a key
 * with the lease of its member's share, so it ends with that share.
 *
 * <p><b>Threads:</b> the worker of the roster.
 */
final class ProbeReports {
    private static final String KEY_PREFIX = SystemKeys.PROBE_REPORTS;
    private static final String SUBSTITUTE = "substitute";
    private static final int PAGE_SIZE = 120;

    private final Replica replica;
    private final ProberRoster roster;

    /** The keys of this member that still apply. It deletes its other ones. */
    private final Set<String> valid = new HashSet<>();

    private ByteString cursor = ByteString.copyFromUtf8(KEY_PREFIX);
    private CompletionStage<?> cleanup = completedFuture(true);

    ProbeReports(Replica replica, ProberRoster roster) {
        this.replica = replica;
        this.roster = roster;
    }

    /** The prefix of the keys about a check. */
    static String prefixOf(Instance instance, String checkId) {
        String name = new String(instance.key().storeKeyBytes(), UTF_8) + "/" + checkId;
        return KEY_PREFIX + UUID.nameUUIDFromBytes(name.getBytes(UTF_8)) + "/";
    }

    /** Whether this member is the substitute for a check, or has applied to be. */
    boolean substitutes(Instance instance, String checkId) {
        return !valid.isEmpty() && valid.contains(prefixOf(instance, checkId) + SUBSTITUTE);
    }

    /** Has this member's reports about a check deleted soon. */
    void abandon(String prefix) {
        valid.remove(prefix + SUBSTITUTE);
        valid.remove(voteKey(prefix, replica.memberId()));
    }

    private static String voteKey(String prefix, long member) {
        return prefix + Long.toHexString(member);
    }

    /** Visits the next few keys. This also finds the results of writes whose outcome was unknown. */
    void deleteAbandoned() {
        if (!cleanup.toCompletableFuture().isDone()) {
            return;
        }
        List<KeyValue> page =
                roster.readKeys(StoreOps.prefix(KEY_PREFIX).setKey(cursor).setLimit(PAGE_SIZE));
        cursor = page.size() < PAGE_SIZE
                ? ByteString.copyFromUtf8(KEY_PREFIX)
                : page.get(PAGE_SIZE - 1).getKey();
        cleanup = delete(page.stream()
                .filter(key -> isOwn(key) && !valid.contains(key.getKey().toStringUtf8()))
                .toList());
    }

    private boolean isOwn(KeyValue key) {
        return key.getLease() != 0 && key.getLease() == roster.lease();
    }

    private CompletionStage<Boolean> delete(List<KeyValue> keys) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (KeyValue key : keys) {
            String name = key.getKey().toStringUtf8();
            txn.addCompare(StoreOps.unchanged(name, key.getModRevision())).addSuccess(StoreOps.delete(name));
        }
        return keys.isEmpty() ? completedFuture(true) : write(txn);
    }

    private CompletionStage<Boolean> put(String name, @Nullable KeyValue before) {
        if (roster.lease() == 0) {
            return completedFuture(false);
        }
        return write(TxnRequest.newBuilder()
                .addCompare(StoreOps.unchanged(name, before == null ? 0 : before.getModRevision()))
                .addSuccess(StoreOps.put(name, ByteString.EMPTY, roster.lease())));
    }

    private CompletionStage<Boolean> write(TxnRequest.Builder txn) {
        AtomicWriteRequest write = AtomicWriteRequest.newBuilder()
                .setIgnoresQuota(true)
                .setChangesHealth(true)
                .setTxn(txn)
                .build();
        return AtomicWrites.execute(replica, Caller.SERVER, write).thenApply(TxnResponse::getSucceeded);
    }

    /** The reports about a check, as this member's store has them now. */
    OfCheck read(Instance instance, String checkId) {
        return new OfCheck(prefixOf(instance, checkId));
    }

    /** The reports about one check. */
    final class OfCheck {
        final String prefix;
        private final List<KeyValue> keys;

        private OfCheck(String prefix) {
            this.prefix = prefix;
            keys = roster.readKeys(StoreOps.prefix(prefix).setLimit(PAGE_SIZE));
        }

        private @Nullable KeyValue find(String name) {
            return keys.stream()
                    .filter(key -> key.getKey().toStringUtf8().equals(name))
                    .findAny()
                    .orElse(null);
        }

        boolean hasOtherSubstitute() {
            KeyValue key = find(prefix + SUBSTITUTE);
            return key != null && !isOwn(key);
        }

        boolean isSubstitute() {
            KeyValue key = find(prefix + SUBSTITUTE);
            return key != null && isOwn(key);
        }

        /** Makes this member the substitute. Returns false if another was faster. */
        CompletionStage<Boolean> substitute() {
            valid.add(prefix + SUBSTITUTE);
            return isSubstitute() ? completedFuture(true) : put(prefix + SUBSTITUTE, null);
        }

        /** Deletes the reports of all members. */
        CompletionStage<Boolean> clear() {
            abandon(prefix);
            return delete(keys);
        }

        /** Deletes the votes of all members. */
        CompletionStage<Boolean> clearVotes() {
            return delete(votes());
        }

        private List<KeyValue> votes() {
            return keys.stream()
                    .filter(key -> !key.getKey().toStringUtf8().endsWith(SUBSTITUTE))
                    .toList();
        }

        boolean hasVoteAfter(long revision) {
            return votes().stream().anyMatch(key -> key.getModRevision() > revision);
        }

        boolean hasVoteOf(long member, long afterRevision) {
            KeyValue key = find(voteKey(prefix, member));
            return key != null && key.getModRevision() > afterRevision;
        }

        /** Votes for the removal of the instance whose record has this revision. */
        CompletionStage<Boolean> vote(long revision) {
            String name = voteKey(prefix, replica.memberId());
            valid.add(name);
            return hasVoteOf(replica.memberId(), revision) ? completedFuture(true) : put(name, find(name));
        }
    }

    /** Whether all members that can probe a check have voted after a revision at which it was critical. */
    boolean isRemovalConfirmed(Instance instance, String checkId, long revision) {
        OfCheck reports = read(instance, checkId);
        return reports.hasVoteAfter(revision)
                && roster.allAgree(instance, member -> reports.hasVoteOf(member, revision));
    }
}
