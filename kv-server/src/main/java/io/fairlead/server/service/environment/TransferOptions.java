package io.fairlead.server.service.environment;

import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import java.util.Arrays;
import java.util.Map;

/**
 * How an import or a clone is carried out.
 *
 * @param policy what happens to documents that the target has in another state
 * @param applies false for a preview, which writes nothing
 * @param expectedPlan the {@linkplain TransferReport#plan plan} of a preview, which must still hold; empty for any
 * @param comment the reason, stored in the history
 * @param showsDiffs whether the report has a diff for each document whose content differs
 * @param listsChanges whether a preview has the documents that it would write, for a change request
 * @param bases the target versions after which changes are merged, by {@code GROUP/DOCUMENT}
 */
public record TransferOptions(
        Policy policy,
        boolean applies,
        String expectedPlan,
        String comment,
        boolean showsDiffs,
        boolean listsChanges,
        Map<String, Long> bases) {
    /** Options for a report without diffs. */
    public TransferOptions(Policy policy, boolean applies, String expectedPlan, String comment) {
        this(policy, applies, expectedPlan, comment, false, false, Map.of());
    }

    /** Checks the length of the comment, and that only a preview lists changes. */
    public TransferOptions {
        ConfigLimits.COMMENT.check(comment.length());
        if (applies && listsChanges) {
            throw ConfigException.invalid("give either 'apply' or 'changes', not both");
        }
    }

    /** The conflict policies of Nacos. */
    public enum Policy {
        /** If there is a conflict, nothing is written. */
        ABORT,
        /** The target keeps its state of such documents. */
        SKIP,
        /** Such documents get a new version. */
        OVERWRITE;

        /** Returns the policy with this name, in any case. */
        public static Policy parse(String name) {
            return Arrays.stream(values())
                    .filter(policy -> policy.name().equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> ConfigException.invalid("policy must be ABORT, SKIP or OVERWRITE, not " + name));
        }
    }
}
