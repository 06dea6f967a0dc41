package io.fairlead.server.adapter.etcd2;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.server.replica.DirectWriteCheck;
import java.util.Optional;

/**
 * Keeps etcd v3 clients from creating or removing the directories of other users. Roles of the previous release have a
 * permission on all markers, because v2 clients needed it.
 */
final class MarkerWriteCheck implements DirectWriteCheck {

    @Override
    public Optional<String> refusal(Rights rights, PutRequest put) {
        byte[] directory =
                put.getKey().substring(NodeTree.DIRECTORY_MARKERS.length()).toByteArray();
        return rights.mayWrite(KeyRange.of(directory))
                ? Optional.empty()
                : Optional.of("writing a directory marker requires write permission on its directory");
    }

    @Override
    public Optional<String> deletionRefusal(Rights rights, KeyRange range) {
        return rights.mayWrite(NodeTree.rangeOf(""))
                ? Optional.empty()
                : Optional.of("deleting directory markers requires write permission on the prefix /; use the v2 API");
    }
}
