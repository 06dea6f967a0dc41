package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.configcenter.DocumentVersion.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the versions that an immediate rollback needs: the last two publications, or the last of a deleted document. */
final class RollbackVersions {
    /** Without an end, deleted documents would fill a protected namespace for good. */
    private static final Duration KEPT_AFTER_DELETION = Duration.ofDays(30);

    private RollbackVersions() {}

    /** Returns whether a namespace is protected. Every other way back then needs a review. */
    static boolean areAlwaysKept(KvStore store, String namespace) {
        return StoreOps.read(store, StoreOps.key(SystemKeys.REVIEW_PROTECTIONS + namespace))
                        .getKvsCount()
                > 0;
    }

    /** Returns a history without those versions, newest first. It still starts with its newest entry, which always stays. */
    static List<HistoryTrimmer.Entry> without(List<HistoryTrimmer.Entry> history, long nowMillis) {
        List<HistoryTrimmer.Entry> others = new ArrayList<>();
        int needed = 2;
        for (HistoryTrimmer.Entry version : history.stream()
                .sorted(Comparator.comparingLong(one -> -ConfigKeys.parseVersionNumber(one.key())))
                .toList()) {
            if (others.isEmpty() && version.action() == Action.DELETED) {
                needed = version.time() > nowMillis - KEPT_AFTER_DELETION.toMillis() ? 1 : 0;
            }
            boolean isNeeded = version.action() == Action.PUBLISHED && needed > 0;
            if (isNeeded) {
                needed--;
            }
            if (!isNeeded || others.isEmpty()) {
                others.add(version);
            }
        }
        return others;
    }
}
