package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Runs each {@link DirectWriteCheck} on the puts and deletes below its prefix. <b>Threads:</b> any. */
final class DirectWriteChecks {
    private final List<Entry> entries = new CopyOnWriteArrayList<>();

    private record Entry(ByteString prefix, DirectWriteCheck check) {}

    void add(ByteString prefix, DirectWriteCheck check) {
        entries.add(new Entry(prefix, check));
    }

    /** Returns the first refusal of a put or a delete in a request, in either branch of a transaction. */
    Optional<String> refusal(Rights rights, MessageLite request) {
        if (request instanceof PutRequest put) {
            for (Entry entry : entries) {
                if (put.getKey().startsWith(entry.prefix)
                        && rights.mayWrite(KeyRange.of(put.getKey().toByteArray()))) {
                    return entry.check.refusal(rights, put);
                }
            }
        } else if (request instanceof DeleteRangeRequest delete) {
            KeyRange range = KeyRange.of(
                    delete.getKey().toByteArray(), delete.getRangeEnd().toByteArray());
            return entries.stream()
                    .filter(entry ->
                            range.overlaps(KeyRange.ofPrefix(entry.prefix.toByteArray())) && rights.mayWrite(range))
                    .flatMap(entry -> entry.check.deletionRefusal(rights, range).stream())
                    .findFirst();
        } else if (request instanceof TxnRequest txn) {
            return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                    .flatMap(operation -> refusal(rights, nested(operation)).stream())
                    .findFirst();
        }
        return Optional.empty();
    }

    private static MessageLite nested(RequestOp operation) {
        if (operation.hasRequestDeleteRange()) {
            return operation.getRequestDeleteRange();
        }
        return operation.hasRequestTxn() ? operation.getRequestTxn() : operation.getRequestPut();
    }
}
