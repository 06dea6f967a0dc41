package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.keys.LockPatterns;
import io.fairlead.kv.keys.SystemKeys;

/** Leaves the records of protection and change requests out of a copy, because no cluster lets a client put them. Webhooks are left out too, because a copy would send each event again. */
final class ReviewRecordFilter {
    private static final ByteString PREFIX = ByteString.copyFromUtf8(SystemKeys.REVIEW_ROOT);
    private static final ByteString WEBHOOKS = ByteString.copyFromUtf8(SystemKeys.WEBHOOKS_ROOT);

    private boolean hasWarned;
    private boolean hasWarnedOfWebhooks;
    private boolean hasWarnedOfLocks;

    boolean skips(ByteString key, Terminal terminal) {
        boolean isRecord = key.startsWith(PREFIX);
        if (isRecord && !hasWarned) {
            hasWarned = true;
            terminal.warn(
                    "change requests and the protection of namespaces are not copied; use 'kvctl namespace protect' on the destination");
        }
        boolean isWebhook = key.startsWith(WEBHOOKS);
        if (isWebhook && !hasWarnedOfWebhooks) {
            hasWarnedOfWebhooks = true;
            terminal.warn("webhooks are not copied; use 'kvctl webhook' on the destination");
        }
        boolean isLock = LockPatterns.isStoreRequest(key);
        if (isLock && !hasWarnedOfLocks) {
            hasWarnedOfLocks = true;
            terminal.warn("the locks of fairlead-store are not copied, because nobody would release them");
        }
        return isRecord || isWebhook || isLock;
    }
}
