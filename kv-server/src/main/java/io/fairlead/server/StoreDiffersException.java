package io.fairlead.server;

import io.fairlead.server.common.Internal;

/**
 * This member's store differs from that of the majority. It is reported only if the member cannot repair itself,
 * for example because it has done so before.
 */
public final class StoreDiffersException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @Internal
    public StoreDiffersException() {
        super("data inconsistency detected: this member's store differs from the majority");
    }
}
