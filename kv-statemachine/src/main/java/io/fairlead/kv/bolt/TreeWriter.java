package io.fairlead.kv.bolt;

import java.io.IOException;
import java.util.Arrays;

/** Writes a B+tree of pages from elements that arrive in key order. */
final class TreeWriter {
    private final PageWriter out;
    private final PageBuffer leaf = new PageBuffer(BoltFormat.LEAF);
    private final BranchWriter branches;
    private byte[] firstKey = {};
    private byte[] lastKey = {};
    private boolean isEmpty = true;

    TreeWriter(PageWriter out) {
        this.out = out;
        branches = new BranchWriter(out);
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Appends an element, whose key must be greater than all previous keys. */
    void add(int flags, byte[] key, byte[] value, int valueLength) throws IOException {
        if (key.length == 0 || key.length > BoltFormat.MAX_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "a key has " + key.length + " bytes; the valid range is 1 to " + BoltFormat.MAX_KEY_BYTES);
        }
        if (Arrays.compareUnsigned(lastKey, key) >= 0) {
            throw new IllegalArgumentException("keys must be added in ascending order");
        }
        if (leaf.count() > 0 && !leaf.hasCapacity(1, (long) key.length + valueLength)) {
            writeLeaf();
        }
        if (leaf.count() == 0) {
            firstKey = key;
        }
        leaf.add(flags, key, value, valueLength);
        lastKey = key;
        isEmpty = false;
    }

    private void writeLeaf() throws IOException {
        branches.addChildPage(firstKey, out.write(leaf));
    }

    /** Writes the remaining pages and returns the root page ID. The root of an empty tree is an empty leaf. */
    long finish() throws IOException {
        writeLeaf();
        return branches.finish();
    }
}
