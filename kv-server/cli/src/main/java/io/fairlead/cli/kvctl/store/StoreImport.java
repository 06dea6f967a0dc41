package io.fairlead.cli.kvctl.store;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.RangeIterator;
import io.fairlead.cli.kvctl.client.RateLimitRetry;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.TemporaryIndex;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.KeyLayout.Kind;
import io.fairlead.kv.local.KeyLayout.Parsed;
import io.fairlead.kv.local.MapWrite;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreUpdate;
import io.fairlead.kv.remote.StoreWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Copies the maps and counters of an embedded store's backup below a key prefix. Until it is complete, the prefix has an
 * import key with the file's checksum. Every write compares that key's revision, so a repeated import stops an earlier one.
 */
public final class StoreImport {
    /** More revisions than the embedded store can have used for fencing tokens after its backup. */
    private static final long TOKEN_MARGIN = 1_000_000_000_000L;

    private static final int BATCH_KEYS = 128;
    private static final int BATCH_BYTES = 512 << 10;

    private final ClusterClient client;
    private final KeyLayout.Prefixed layout;
    private final StoreUpdate.Builder batch = StoreUpdate.newBuilder();
    private int batchBytes;
    private long claimRevision;
    private long entries;
    private long expiringEntries;
    private long counters;
    private long lockRequests;
    private long memberEntries;

    /** What an import has copied and skipped. The expiring entries are included in {@code entries}. */
    public record Result(
            long entries,
            long expiringEntries,
            long counters,
            long skippedLockRequests,
            long skippedMemberEntries,
            long tokenOffset) {}

    public StoreImport(ClusterClient client, KeyLayout.Prefixed layout) {
        this.client = client;
        this.layout = layout;
    }

    /** Imports a file. Call it once. */
    public Result run(Path file, Terminal terminal) throws IOException {
        try (StoreBackup backup = new StoreBackup(file);
                TemporaryIndex index = new TemporaryIndex()) {
            backup.writeIndex(index);
            long tokenOffset = backup.revision() + TOKEN_MARGIN;
            claimPrefix(ByteString.copyFromUtf8(backup.checksum()), tokenOffset);
            try {
                backup.visitKeys(index, terminal, this::copy);
                sendBatch();
                batch.getTxnBuilder()
                        .addSuccessBuilder()
                        .getRequestDeleteRangeBuilder()
                        .setKey(layout.importKey());
                sendBatch();
            } catch (CallException | IOException e) {
                throw new CommandException(
                        e instanceof CallException call ? call.exitCode() : CommandException.FAILED,
                        e.getMessage()
                                + "\n  the import was interrupted, and clients wait for it: run the command again");
            }
            return new Result(entries, expiringEntries, counters, lockRequests, memberEntries, tokenOffset);
        }
    }

    private void claimPrefix(ByteString checksum, long tokenOffset) {
        RangeIterator unfinished =
                new RangeIterator(client, new RequestRange(layout.importKey(), ByteString.EMPTY), 0, false);
        RequestRange all = RequestRange.ofPrefix(layout.prefix());
        boolean isRepeated = unfinished.hasNext();
        TxnRequest claim = TxnRequest.newBuilder()
                .addCompare(
                        isRepeated
                                ? MapWrite.hasValue(layout.importKey(), checksum)
                                : MapWrite.hasRevision(all.key(), 0).toBuilder()
                                        .setRangeEnd(all.end())
                                        .build())
                .addSuccess(put(layout.importKey(), checksum, 0))
                .addSuccess(put(layout.tokenOffsetKey(), ByteString.copyFromUtf8(Long.toString(tokenOffset)), 0))
                .build();
        TxnResponse response = client.callAtMostOnce("etcdserverpb.KV/Txn", claim, TxnResponse.parser());
        if (!response.getSucceeded()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: the key prefix " + Escapes.quoted(layout.prefix())
                            + (isRepeated ? " has an unfinished import of another file" : " already has data")
                            + "\n  choose another --key-prefix, or delete its keys with 'kvctl del --prefix'");
        }
        claimRevision = response.getHeader().getRevision();
    }

    private void copy(Parsed key, KeyValue stored, long remainingSeconds) throws IOException {
        if (key.kind() == Kind.LOCK) {
            lockRequests++;
        } else if (stored.getLease() > 0) {
            memberEntries++;
        } else {
            entries += key.kind() == Kind.MAP ? 1 : 0;
            counters += key.kind() == Kind.COUNTER ? 1 : 0;
            addToBatch(layout.prefixOf(key.kind(), key.name()).concat(key.rest()), stored.getValue(), remainingSeconds);
        }
    }

    private void addToBatch(ByteString key, ByteString value, long remainingSeconds) throws IOException {
        int bytes = key.size() + value.size();
        if (batch.getTxnBuilder().getSuccessCount() == BATCH_KEYS || batchBytes + bytes > BATCH_BYTES) {
            sendBatch();
        }
        long lease = 0;
        if (remainingSeconds > 0) {
            // The backup's lease ID is in use if the file was imported before, below any prefix.
            lease = -ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
            batch.addGrantsBuilder().setID(lease).setTTL(remainingSeconds);
            expiringEntries++;
        }
        batch.getTxnBuilder().addSuccess(put(key, value, lease));
        batchBytes += bytes;
    }

    private void sendBatch() throws IOException {
        if (batch.getTxnBuilder().getSuccessCount() == 0) {
            return;
        }
        batch.getTxnBuilder().addCompare(MapWrite.hasRevision(layout.importKey(), claimRevision));
        StoreResult result = send(StoreWrite.newBuilder().setUpdate(batch).build());
        if (!TxnResponse.parseFrom(result.getBody()).getSucceeded()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the import has stopped: another import has taken over, or the key "
                            + Escapes.quoted(layout.importKey()) + " was deleted");
        }
        batch.clear();
        batchBytes = 0;
    }

    /** Waits for a rate limit, because a repeated import would fail at the same batch. */
    private StoreResult send(StoreWrite write) {
        return RateLimitRetry.call(
                () -> client.callAtMostOnce("fairlead.store.Store/Write", write, StoreResult.parser()));
    }

    private static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }
}
