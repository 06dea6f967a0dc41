package io.fairlead.kv.bolt;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the branch pages of one B+tree level, and creates the levels above it. A branch holds the first key of each
 * child page.
 *
 * <p>Every branch needs at least two children, or bbolt can panic when keys below it are deleted. The latest child is
 * therefore held back until the next one is known.
 */
final class BranchWriter {
    private final PageWriter out;
    private final PageBuffer page = new PageBuffer(BoltFormat.BRANCH);
    private byte[] firstKey = {};
    private byte @Nullable [] pendingKey;
    private long pendingChild;
    private @Nullable BranchWriter parentLevel;

    BranchWriter(PageWriter out) {
        this.out = out;
    }

    /** Adds the next child page, whose first key is {@code key}. */
    void addChildPage(byte[] key, long child) throws IOException {
        if (pendingKey != null) {
            if (page.count() >= 2 && !page.hasCapacity(2, (long) pendingKey.length + key.length)) {
                writeBranchPage();
            }
            addPendingChildToPage(pendingKey);
        }
        pendingKey = key;
        pendingChild = child;
    }

    private void addPendingChildToPage(byte[] key) {
        if (page.count() == 0) {
            firstKey = key;
        }
        page.add(key, pendingChild);
    }

    private void writeBranchPage() throws IOException {
        if (parentLevel == null) {
            parentLevel = new BranchWriter(out);
        }
        parentLevel.addChildPage(firstKey, out.write(page));
    }

    /** Writes the remaining branch pages, and returns the page ID of the tree's root. */
    long finish() throws IOException {
        if (page.count() == 0 || pendingKey == null) {
            return pendingChild; // A single child page is the root itself, and needs no branch.
        }
        addPendingChildToPage(pendingKey);
        writeBranchPage();
        return parentLevel == null ? pendingChild : parentLevel.finish();
    }
}
