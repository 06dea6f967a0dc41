package io.fairlead.kv.watch;

/**
 * How much is done at a time, and kept in memory.
 *
 * @param revisions changed by one message or one reading from disk, at most; so many previous versions are read at once
 * @param bytes of recent changes that are kept; other limits are in proportion
 */
record Limits(int revisions, long bytes) {
    /** Suits a heap of 256 MB. */
    static final Limits USUAL = new Limits(1000, 4 << 20);

    /** Changes that one reading from disk looks at, most of which nobody may watch. */
    int changes() {
        return 10 * revisions;
    }

    /** So many who watch the same are a crowd, which is told less often: see {@link Feed#rest}. */
    int crowd() {
        return Math.min(16, revisions);
    }

    /** The messages to large groups of watchers, per {@link WatchLoop#REST_NANOS}, after which events are batched. */
    int crowdMessages() {
        return Math.min(500, revisions);
    }

    /** What only crowds wait for is told at once when it is so much. */
    long gatheredBytes() {
        return Math.min(bytes, 16 << 10);
    }

    /** No more revisions are added to a message of this size. */
    long messageBytes() {
        return bytes / 4;
    }

    /** A single revision with more events does not come whole: nobody could take or hold it. */
    long wholeBytes() {
        return 4 * bytes;
    }

    /** If more waits to be told, the rest is read from disk later. */
    long waitingBytes() {
        return 4 * bytes;
    }
}
