package io.fairlead.cli.kvctl.common;

/** Aborts a command. Only the message is printed; it includes the remedy if one is known. */
public class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The exit code for a failed call, an incomplete command or an unrecognized argument. */
    public static final int FAILED = 1;
    /** The exit code for a failure to connect or authenticate. */
    public static final int NO_CONNECTION = 2;
    /** The exit code for invalid data on standard input or in a directory to apply. */
    public static final int BAD_INPUT = 3;
    /** The exit code for an invalid option value. */
    public static final int BAD_OPTION = 4;
    /** The exit code for a command that was interrupted, or canceled by the server. */
    public static final int INTERRUPTED = 5;
    /** The exit code for a dry run that found changes to apply, and for a peer that is still needed. */
    public static final int DRIFT = 6;
    /** The exit code for missing, malformed or conflicting arguments. */
    public static final int BAD_ARGUMENTS = 128;

    private final int exitCode;

    /**
     * Creates the exception.
     *
     * @param exitCode the process's exit code; the codes match etcdctl's
     */
    public CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Creates the exception for missing, malformed or conflicting arguments. */
    public static CommandException badArguments(String message) {
        return new CommandException(BAD_ARGUMENTS, message);
    }

    public int exitCode() {
        return exitCode;
    }
}
