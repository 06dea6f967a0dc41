package io.fairlead.kv.mvcc;

/** Thrown when the store aborts a slow read to free the disk space of compacted versions. The read can be retried. */
public final class ReadAbortedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    ReadAbortedException() {
        super(
                "the read was aborted because it kept compacted history on disk, and writes needed the space; retry and read faster, or increase --quota-backend-bytes");
    }
}
