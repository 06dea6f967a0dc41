package io.fairlead.server.replica;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.io.IOException;

/** Finds out whether an applied command has changed the store. When in doubt, it has. */
final class WriteEffects {
    private WriteEffects() {}

    static boolean mayHaveChanged(MessageLite request, KvResult result) {
        if (result.isError()) {
            return result.error() == KvError.DONE_RESPONSE_TOO_LARGE;
        }
        MessageLite inner = request instanceof AtomicWriteRequest write ? write.getTxn() : request;
        return !(inner instanceof TxnRequest txn)
                || hasSucceeded(result.body())
                || !txn.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
    }

    /** Reads one field of a {@link TxnResponse}, without parsing the responses in it. */
    static boolean hasSucceeded(byte[] response) {
        CodedInputStream in = CodedInputStream.newInstance(response);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == TxnResponse.SUCCEEDED_FIELD_NUMBER) {
                    return in.readBool();
                }
                in.skipField(tag);
            }
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Whether a write only records a change of health, which no quota may refuse. */
    static boolean changesHealth(MessageLite request) {
        return request instanceof AtomicWriteRequest write && write.getChangesHealth();
    }
}
