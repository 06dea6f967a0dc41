package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.Plurals;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.keys.LockPatterns;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.Compare.CompareResult;
import io.fairlead.kv.proto.Compare.CompareTarget;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseTimeToLiveRequest;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl rollback} command. */
@Command(
        name = "rollback",
        description = "Restores all keys with a prefix to an earlier state. Shows the changes, asks for confirmation,"
                + " and applies them in one transaction. The transaction fails if another client has"
                + " modified the keys in the meantime.",
        footer = {
            "  kvctl rollback /config/shop/ --to 1200",
            "  kvctl rollback /config/shop/ --to '10 minutes ago' --yes",
            "  kvctl rollback /config/shop/ --to 14:30 --dry-run",
            "",
            "A rollback is a normal write: it appears in 'kvctl history' and can itself be rolled back."
        })
public final class RollbackCommand implements Runnable {
    private final CommandContext session;

    @Parameters(index = "0", paramLabel = "PREFIX", description = "Roll back all keys with this prefix.")
    String prefix = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "WHEN",
            description = "The state to restore: " + PointInTime.KINDS + ".")
    String to = "";

    @Option(
            names = "--yes",
            description = "Skip the confirmation prompt. Required when standard error is not a terminal.")
    boolean isConfirmed;

    @Option(names = "--dry-run", description = "Show the changes without applying them.")
    boolean isDryRun;

    public RollbackCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        ClusterClient client = session.client();
        Terminal terminal = session.terminal();
        RequestRange range = RequestRange.of(prefix, null, true, false);
        long currentRevision = fetchCurrentRevision(client, range);
        PointInTime pointInTime = new PointInTime(to);
        long targetRevision = pointInTime.isNow() ? currentRevision : pointInTime.resolveRevision(session);
        List<KeyDifference> differences = withoutExpiredLeases(
                client, KeyDifference.betweenRevisions(client, range, currentRevision, targetRevision));
        if (differences.isEmpty()) {
            terminal.println("Nothing to roll back: the keys already match revision " + targetRevision + ".");
            return;
        }
        differences.forEach(difference -> difference.print(terminal));
        if (isDryRun) {
            return;
        }
        ConfirmationPrompt.confirm(terminal, isConfirmed, "Change " + Plurals.formatKeyCount(differences.size()) + "?");
        TxnResponse done = client.callAtMostOnce(
                "etcdserverpb.KV/Txn", buildTransaction(range, currentRevision, differences), TxnResponse.parser());
        if (!done.getSucceeded()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: another client has modified the keys since revision " + currentRevision
                            + "\n  run the command again to review the current changes");
        }
        terminal.println("Rolled back " + Plurals.formatKeyCount(differences.size()) + " to revision " + targetRevision
                + ". The new revision is " + done.getHeader().getRevision() + ".");
    }

    private static long fetchCurrentRevision(ClusterClient client, RequestRange range) {
        RangeRequest countRequest = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setCountOnly(true)
                .build();
        return client.callIdempotent("etcdserverpb.KV/Range", countRequest, RangeResponse.parser())
                .getHeader()
                .getRevision();
    }

    /** Filters out keys whose lease has ended. Restoring them without the lease would keep them forever. */
    private List<KeyDifference> withoutExpiredLeases(ClusterClient client, List<KeyDifference> differences) {
        Map<Long, Boolean> leaseIsAlive = new HashMap<>();
        return differences.stream()
                .filter(difference -> {
                    if (belongsToLock(difference.before()) || belongsToLock(difference.after())) {
                        session.terminal().warn("skipped the key of a lock: " + Escapes.singleLine(difference.key()));
                        return false;
                    }
                    KeyValue target = difference.after();
                    boolean isRestorable = target == null
                            || target.getLease() == 0
                            || leaseIsAlive.computeIfAbsent(target.getLease(), lease -> isLeaseAlive(client, lease));
                    if (!isRestorable) {
                        session.terminal()
                                .warn("skipped a key whose lease has ended: " + Escapes.singleLine(difference.key()));
                    }
                    return isRestorable;
                })
                .toList();
    }

    static boolean isLeaseAlive(ClusterClient client, long lease) {
        return client.callIdempotent(
                                "etcdserverpb.Lease/LeaseTimeToLive",
                                LeaseTimeToLiveRequest.newBuilder().setID(lease).build(),
                                LeaseTimeToLiveResponse.parser())
                        .getTTL()
                > 0;
    }

    /**
     * Builds the rollback transaction. It succeeds only if no key in the range was written after the preview, and no
     * key to be changed was deleted.
     */
    private static TxnRequest buildTransaction(
            RequestRange range, long currentRevision, List<KeyDifference> differences) {
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(range.key())
                        .setRangeEnd(range.end())
                        .setTarget(CompareTarget.MOD)
                        .setResult(CompareResult.LESS)
                        .setModRevision(currentRevision + 1));
        for (KeyDifference difference : differences) {
            txn.mergeFrom(buildConditionalChange(difference));
        }
        return txn.build();
    }

    /** Builds a transaction that gives a key its second state, if it still has the first. */
    static TxnRequest buildConditionalChange(KeyDifference difference) {
        KeyValue before = difference.before();
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(difference.key())
                        .setTarget(CompareTarget.MOD)
                        .setResult(CompareResult.EQUAL)
                        .setModRevision(before == null ? 0 : before.getModRevision()))
                .addSuccess(buildRestoreOperation(difference.key(), difference))
                .build();
    }

    private static RequestOp buildRestoreOperation(ByteString key, KeyDifference difference) {
        KeyValue target = difference.after();
        return target == null
                ? RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                        .build()
                : RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(target.getValue())
                                .setLease(target.getLease()))
                        .build();
    }

    /** Changing such a key would take a lock from its holder, revive a released one, or lower the fencing tokens. */
    static boolean belongsToLock(@Nullable KeyValue entry) {
        return entry != null
                && (LockPatterns.isRequest(entry.getKey(), entry.getLease())
                        || (entry.getKey().endsWith(ByteString.copyFromUtf8("/token-offset"))
                                && entry.getValue().toStringUtf8().matches("[0-9]{13,}")));
    }
}
