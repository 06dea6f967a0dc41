package io.fairlead.kv.mvcc;

/** A read was ended because it kept compacted versions on disk whose space writes needed. It can be started again. */
public final class ReadAbortedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    ReadAbortedException() {
        super(
                "the read was aborted because it kept compacted history on disk, and writes needed the space; retry and read faster, or increase --quota-backend-bytes");
    }
}
