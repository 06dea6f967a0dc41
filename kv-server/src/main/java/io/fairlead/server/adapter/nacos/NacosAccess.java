package io.fairlead.server.adapter.nacos;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.util.Collection;
import java.util.concurrent.CompletionStage;

/** Checks credentials and permissions before a request is parsed or expanded. */
record NacosAccess(Replica replica) {
    /** Fails unless the caller has a permission. Success is neither rate-limited nor audited: the request itself is. */
    CompletionStage<?> require(Caller caller, Need need) {
        return replica.require(caller, need);
    }

    /** Fails unless the caller may change some instance of a service, for requests that may turn out to change none. */
    CompletionStage<?> requireAnyWrite(Caller caller, NacosServiceName service) {
        KeyRange range = service.range();
        return require(caller, new Need.OnRange(range, (rights, attached) -> rights.mayWriteAny(range)));
    }

    /** Fails unless the caller may read all of these documents. */
    CompletionStage<?> requireRead(Caller caller, Collection<DocumentId> documents) {
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        documents.forEach(id -> reads.addSuccessBuilder()
                .getRequestRangeBuilder()
                .setKey(ByteString.copyFrom(DocumentScope.of(id).range().from())));
        return require(caller, Need.of(reads.build()));
    }
}
