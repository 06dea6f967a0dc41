package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.common.CommandException;

/** A side has refused one request. Unlike after other failures, the next request can succeed. */
public final class RejectedException extends CommandException {
    private static final long serialVersionUID = 1L;

    public RejectedException(String message) {
        super(FAILED, message);
    }
}
