package io.fairlead.cli.kvctl.bridge;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The etcd calls that a bridge makes to a Fairlead cluster. <b>Threads:</b> any. */
public record KeyClient(ClusterClient client) {
    /** Every call of the bridge is safe to repeat, or compares a revision. */
    private <A> A call(String method, MessageLite request, Parser<A> parser) {
        try {
            return client.callIdempotent("etcdserverpb." + method, request, parser);
        } catch (CommandException e) {
            if (e instanceof CallException refusal && !refusal.isUnavailableOrTimedOut()) {
                throw new RejectedException(refusal.reason());
            }
            throw e;
        }
    }

    /** Reads one key at a revision, which is 0 for the newest. */
    RangeResponse read(ByteString key, long revision) {
        return call(
                "KV/Range",
                RangeRequest.newBuilder().setKey(key).setRevision(revision).build(),
                RangeResponse.parser());
    }

    public @Nullable KeyValue get(String key) {
        RangeResponse found = read(LosslessUtf8.encode(key), 0);
        return found.getKvsCount() == 0 ? null : found.getKvs(0);
    }

    /** Returns the revision of the write. */
    public long put(String key, String value, long lease) {
        return call("KV/Put", putRequest(key, ByteString.copyFromUtf8(value), lease), PutResponse.parser())
                .getHeader()
                .getRevision();
    }

    void delete(String key) {
        var unused = call("KV/DeleteRange", deleteRequest(key), DeleteRangeResponse.parser());
    }

    /** Writes a key if it was last changed at a revision, which is 0 if it must not exist. */
    public boolean putIf(String key, long revision, ByteString value, long lease) {
        return runIf(key, revision, RequestOp.newBuilder().setRequestPut(putRequest(key, value, lease)));
    }

    public boolean deleteIf(String key, long revision) {
        return runIf(key, revision, RequestOp.newBuilder().setRequestDeleteRange(deleteRequest(key)));
    }

    private boolean runIf(String key, long revision, RequestOp.Builder operation) {
        Compare.Builder unchanged = Compare.newBuilder()
                .setKey(LosslessUtf8.encode(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision);
        return call(
                        "KV/Txn",
                        TxnRequest.newBuilder()
                                .addCompare(unchanged)
                                .addSuccess(operation)
                                .build(),
                        TxnResponse.parser())
                .getSucceeded();
    }

    private static PutRequest putRequest(String key, ByteString value, long lease) {
        return PutRequest.newBuilder()
                .setKey(LosslessUtf8.encode(key))
                .setValue(value)
                .setLease(lease)
                .build();
    }

    private static DeleteRangeRequest deleteRequest(String key) {
        return DeleteRangeRequest.newBuilder().setKey(LosslessUtf8.encode(key)).build();
    }

    /** Returns the lease's ID, which the cluster chooses if {@code id} is 0. */
    public long grant(long id, Duration ttl) {
        return call(
                        "Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder()
                                .setID(id)
                                .setTTL(ttl.toSeconds())
                                .build(),
                        LeaseGrantResponse.parser())
                .getID();
    }

    /** Returns false if the lease does not exist. */
    public boolean renew(long lease) {
        return call(
                                "Lease/LeaseKeepAlive",
                                LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                                LeaseKeepAliveResponse.parser())
                        .getTTL()
                > 0;
    }

    void revoke(long lease) {
        var unused = call(
                "Lease/LeaseRevoke",
                LeaseRevokeRequest.newBuilder().setID(lease).build(),
                LeaseRevokeResponse.parser());
    }
}
