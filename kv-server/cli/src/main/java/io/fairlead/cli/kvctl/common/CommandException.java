package io.fairlead.cli.kvctl.common;

/** Aborts a command. Only the message is printed; it includes the remedy if one is known. */
public class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** A call failed, the command did not complete, or an argument is not recognized. */
    public static final int FAILED = 1;
    /** Nobody could be asked. */
    public static final int NO_CONNECTION = 2;
    /** What came from standard input makes no sense. */
    public static final int BAD_INPUT = 3;
    /** An option has a value that it does not know. */
    public static final int BAD_OPTION = 4;
    /** Somebody else ended what would have gone on. */
    public static final int INTERRUPTED = 5;
    /** Arguments are missing, malformed, or contradict each other. */
    public static final int BAD_ARGUMENTS = 128;

    private final int exitCode;

    /**
     * Creates one.
     *
     * @param exitCode the process ends with it; the codes are etcdctl's
     */
    public CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }
}
