package io.fairlead.kv.bolt;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Visits the elements of a B+tree in key order. A page is rejected unless its keys are within the bounds set by its
 * parent, so even a corrupt file cannot cause a loop.
 */
final class TreeWalker {
    /** No valid tree reaches this depth, because each branch has at least two children. */
    private static final int MAX_DEPTH = 64;

    private final PageReader pages;
    private final Visitor visitor;

    /** Finds pages by their numbers. */
    interface PageReader {
        StoredPage readPage(long id) throws IOException;
    }

    /** Receives the leaf elements of a tree in key order. */
    interface Visitor {
        /** Receives a leaf element. Returns false to stop the traversal. */
        boolean visit(StoredPage leaf, int element, byte[] key) throws IOException;
    }

    TreeWalker(PageReader pages, Visitor visitor) {
        this.pages = pages;
        this.visitor = visitor;
    }

    void walkFromRoot(StoredPage root) throws IOException {
        walk(root, new byte[0], null, 0);
    }

    /**
     * Visits the subtree of a page, whose keys must be in {@code [from, to)}. Returns false if the visitor stopped the
     * traversal.
     */
    private boolean walk(StoredPage page, byte[] from, byte @Nullable [] to, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw page.corruptionError("is " + depth + " levels deep");
        }
        if (page.elementCount() == 0 && (depth > 0 || !page.isLeaf())) {
            throw page.corruptionError("is empty");
        }
        byte[] key = page.elementCount() == 0 ? from : page.key(0);
        if (Arrays.compareUnsigned(key, from) < 0) {
            throw page.corruptionError("begins with a key that belongs on an earlier page");
        }
        for (int i = 0; i < page.elementCount(); i++) {
            boolean isLast = i + 1 == page.elementCount();
            byte[] next = isLast ? to : page.key(i + 1);
            if (next != null && Arrays.compareUnsigned(key, next) >= 0) {
                throw page.corruptionError(
                        isLast
                                ? "ends with a key that belongs on a later page"
                                : "has keys that are out of order: elements " + i + " and " + (i + 1));
            }
            boolean shouldContinue = page.isLeaf()
                    ? visitor.visit(page, i, key)
                    : walk(pages.readPage(page.childPageId(i)), key, next, depth + 1);
            if (!shouldContinue) {
                return false;
            }
            key = next == null ? key : next;
        }
        return true;
    }
}
