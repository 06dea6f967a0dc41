package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.RangeIterator;
import io.fairlead.cli.kvctl.client.RateLimitRetry;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.command.RecoveryPlan.Outcome;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.BackupExtract;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.Plurals;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a key range. The server's own records are left out, because they depend on each other, on leases and on
 * revisions.
 */
final class KeyRecovery implements RecoverCommands.Recovery {
    private static final ByteString SYSTEM = ByteString.copyFromUtf8(SystemKeys.ROOT);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /** The default of {@code --max-txn-ops}. */
    private static final int MAX_BATCH_KEYS = 128;

    private static final int MAX_SHOWN_BYTES = 200;

    /** The status codes of these errors are also those of others, such as a full store. */
    private static final Pattern TOO_LARGE = Pattern.compile("too many operations|too large|larger than");

    private final CommandContext context;
    private final RequestRange request;
    private final KeyRange range;
    private final boolean includesLeased;
    private final Map<Long, Boolean> leaseIsAlive = new HashMap<>();
    private boolean hasSavedKeys;

    /** The first key of the cluster that has not been compared; null after the last. */
    private @Nullable KeyValue next;

    KeyRecovery(CommandContext context, RequestRange request, boolean includesLeased) {
        this.context = context;
        this.request = request;
        this.range = KeyRange.of(request.key().toByteArray(), request.end().toByteArray());
        this.includesLeased = includesLeased;
        if (request.key().isEmpty() || range.isEmpty()) {
            throw CommandException.badArguments("the range is empty: name a KEY, and an END after it or --prefix");
        }
        if (isReserved(request.key())) {
            throw CommandException.badArguments("keys below " + SystemKeys.ROOT + " belong to the server"
                    + "\n  use 'kvctl recover document' or 'kvctl recover namespace', or restore the whole backup");
        }
    }

    @Override
    public boolean selects(ByteString key) {
        return !isReserved(key) && range.contains(key.toByteArray());
    }

    private static boolean isReserved(ByteString key) {
        return key.startsWith(SYSTEM) && !key.startsWith(ByteString.copyFromUtf8(SystemKeys.STORES));
    }

    @Override
    public void run(BackupExtract backup, RecoveryPlan plan) throws IOException {
        if (!request.key().startsWith(SYSTEM) && range.overlaps(KeyRange.ofPrefix(SYSTEM.toByteArray()))) {
            context.terminal().warn("Note: the server's keys below " + SystemKeys.ROOT + " are left out");
        }
        RangeIterator cluster = RateLimitRetry.call(() -> new RangeIterator(context.client(), request, 0, false));
        advance(cluster);
        backup.forEach(saved -> {
            hasSavedKeys = true;
            while (next != null && ORDER.compare(next.getKey(), saved.getKey()) < 0) {
                compare(plan, next.getKey(), next, null);
                advance(cluster);
            }
            boolean exists = next != null && next.getKey().equals(saved.getKey());
            compare(plan, saved.getKey(), exists ? next : null, saved);
            if (exists) {
                advance(cluster);
            }
        });
        // With --prune, the wrong backup would otherwise empty the range.
        if (!hasSavedKeys) {
            throw backup.notFound(range.isSingle() ? "key " + format(request.key()) : "keys in this range");
        }
        while (next != null) {
            compare(plan, next.getKey(), next, null);
            advance(cluster);
        }
        String keys = Plurals.formatKeyCount(plan.size());
        if (plan.confirm(backup.revision(), "Change " + keys + "?")) {
            plan.report().put("previousRevision", cluster.revision());
            plan.write(MAX_BATCH_KEYS, e -> TOO_LARGE.matcher(e.reason()).find(), this::write);
            plan.reportApplied("Changed " + keys + ". The previous state has revision " + cluster.revision() + ".");
        }
    }

    private void advance(RangeIterator cluster) {
        do {
            next = RateLimitRetry.call(cluster::hasNext) ? cluster.next() : null;
        } while (next != null && !selects(next.getKey()));
    }

    private void compare(RecoveryPlan plan, ByteString key, @Nullable KeyValue present, @Nullable KeyValue saved)
            throws IOException {
        String name = format(key);
        Outcome outcome = plan.decide(present != null, saved != null);
        long savedLease = saved == null ? 0 : saved.getLease();
        long presentLease = present == null ? 0 : present.getLease();
        if (present != null
                && saved != null
                && present.getValue().equals(saved.getValue())
                && savedLease == presentLease) {
            plan.show(Outcome.UNCHANGED, name, "", "");
        } else if (outcome == Outcome.KEEP) {
            plan.show(outcome, name, saved == null ? "not in the backup" : "differs from the backup", "");
        } else if (RollbackCommand.belongsToLock(present)
                || (savedLease != 0 && RollbackCommand.belongsToLock(saved))) {
            plan.show(Outcome.SKIP, name, "it belongs to a lock", "");
        } else if (!includesLeased && (savedLease != 0 || presentLease != 0)) {
            // A lock that was released must not return, even though its holder's lease lives on.
            plan.show(Outcome.SKIP, name, "it has a lease; see --leased", "");
        } else if (savedLease != 0 && !isAlive(savedLease)) {
            plan.show(Outcome.SKIP, name, "its lease has ended", "");
        } else {
            plan.show(outcome, name, "", formatValue("- ", present) + formatValue("+ ", saved));
            plan.add(
                    outcome,
                    RollbackCommand.buildConditionalChange(new KeyDifference(key, present, saved))
                            .toByteArray());
        }
    }

    private boolean isAlive(long lease) {
        return leaseIsAlive.computeIfAbsent(
                lease, id -> RateLimitRetry.call(() -> RollbackCommand.isLeaseAlive(context.client(), id)));
    }

    private String formatValue(String sign, @Nullable KeyValue entry) {
        if (entry == null) {
            return "";
        }
        ByteString value = entry.getValue();
        return sign
                + (value.size() <= MAX_SHOWN_BYTES
                        ? format(value)
                        : format(value.substring(0, MAX_SHOWN_BYTES)) + "... (" + value.size() + " bytes)")
                + (entry.getLease() == 0 ? "" : " (lease " + Long.toHexString(entry.getLease()) + ")")
                + "\n";
    }

    private String format(ByteString bytes) {
        return context.options().hex ? Escapes.hex(bytes) : Escapes.singleLine(bytes);
    }

    private void write(List<byte[]> batch) throws IOException {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (byte[] change : batch) {
            txn.mergeFrom(change);
        }
        TxnResponse response = RateLimitRetry.call(
                () -> context.client().callAtMostOnce("etcdserverpb.KV/Txn", txn.build(), TxnResponse.parser()));
        if (!response.getSucceeded()) {
            throw new CommandException(CommandException.FAILED, "another client has changed a key since the preview");
        }
    }
}
