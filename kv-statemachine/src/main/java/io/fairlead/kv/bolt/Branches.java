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
final class Branches {
    private final PageWriter out;
    private final PageBuffer page = new PageBuffer(Format.BRANCH);
    private byte[] firstKey = {};
    private byte @Nullable [] newestKey;
    private long newest;
    private @Nullable Branches above;

    Branches(PageWriter out) {
        this.out = out;
    }

    /** Adds the next child page, whose first key is {@code key}. */
    void add(byte[] key, long child) throws IOException {
        if (newestKey != null) {
            if (page.count() >= 2 && !page.hasRoom(2, (long) newestKey.length + key.length)) {
                write();
            }
            put(newestKey);
        }
        newestKey = key;
        newest = child;
    }

    private void put(byte[] key) {
        if (page.count() == 0) {
            firstKey = key;
        }
        page.add(key, newest);
    }

    private void write() throws IOException {
        if (above == null) {
            above = new Branches(out);
        }
        above.add(firstKey, out.write(page));
    }

    /** Writes the remaining branch pages, and returns the page ID of the tree's root. */
    long finish() throws IOException {
        if (page.count() == 0 || newestKey == null) {
            return newest; // A single child page is the root itself, and needs no branch.
        }
        put(newestKey);
        write();
        return above == null ? newest : above.finish();
    }
}
