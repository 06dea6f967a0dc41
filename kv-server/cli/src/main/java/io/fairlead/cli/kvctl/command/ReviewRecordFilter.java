package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.keys.SystemKeys;

/** Leaves the records of protection and change requests out of a copy, because no cluster lets a client put them. */
final class ReviewRecordFilter {
    private static final ByteString PREFIX = ByteString.copyFromUtf8(SystemKeys.REVIEW_ROOT);

    private boolean hasWarned;

    boolean skips(ByteString key, Terminal terminal) {
        boolean isRecord = key.startsWith(PREFIX);
        if (isRecord && !hasWarned) {
            hasWarned = true;
            terminal.warn(
                    "change requests and the protection of namespaces are not copied; use 'kvctl namespace protect' on the destination");
        }
        return isRecord;
    }
}
