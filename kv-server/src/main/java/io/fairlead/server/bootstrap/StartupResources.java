package io.fairlead.server.bootstrap;

import io.fairlead.kv.rocks.StorageException;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.server.Remedy;
import io.fairlead.server.StartException;
import io.fairlead.server.common.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks the resources opened during startup, so that a failed start closes all of them and reports its cause. */
public final class StartupResources {
    private final List<Runnable> backgroundTasks = new ArrayList<>();
    private final List<Runnable> components = new ArrayList<>();
    private @Nullable RaftNode node;
    private @Nullable RaftGroup<?> group;

    /** Registers the stop action of a background task that uses the store. */
    public void addBackgroundTask(Runnable stop) {
        backgroundTasks.add(stop);
    }

    /** Registers the stop action of a component that is needed until the member has stopped. */
    void addComponent(Runnable stop) {
        components.add(stop);
    }

    void track(RaftNode opened) {
        node = opened;
    }

    void track(RaftGroup<?> opened) {
        group = opened;
    }

    public List<Runnable> backgroundTasks() {
        return List.copyOf(backgroundTasks);
    }

    /** Closes all resources and returns the exception to throw. */
    public StartException abort(Throwable failure, Path data) {
        StartException exception = failure instanceof StartException known ? known : toStartException(failure, data);
        backgroundTasks.forEach(Runnable::run);
        components.forEach(Runnable::run);
        if (node != null) {
            node.close();
        }
        return exception;
    }

    private StartException toStartException(Throwable failure, Path data) {
        Throwable cause = group == null ? failure : causeOf(failure, group);
        // Without a group, Raft has rejected the files. A failure of the disk would be the exception's cause.
        if (cause instanceof GroupStoppedException stopped
                && (stopped.isHistoryConflict()
                        || (group == null && !stopped.isRemoval() && stopped.getCause() == null))) {
            return new RefusedStartException(Remedy.describe(cause, data), cause);
        }
        return new StartException(describeFailure(cause, data), cause);
    }

    /**
     * Prefers the group's own failure: a group that stops during startup closes the store, so later failures are only
     * symptoms.
     */
    private static Throwable causeOf(Throwable failure, RaftGroup<?> group) {
        group.close();
        return group.stopped()
                .handle((none, end) -> end == null ? failure : Failures.unwrap(end))
                .join();
    }

    private static String describeFailure(Throwable failure, Path data) {
        String remedy = Remedy.of(failure, data);
        if (failure instanceof StorageException) {
            return "the store cannot be opened: " + failure.getMessage() + ": "
                    + (remedy.isEmpty()
                            ? "restore the data directory from a backup, or remove this member from the cluster and add"
                                    + " it again with an empty directory"
                            : remedy);
        }
        if (failure instanceof LinkageError) {
            Throwable cause = failure;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            if (cause instanceof ClassNotFoundException) {
                return "the class " + cause.getMessage() + " is missing: a library that the server depends on is not on"
                        + " the class path, or was excluded in the build";
            }
            return "a native library cannot be loaded: " + cause.getMessage()
                    + ": if lib/native has no library for this platform, the temporary directory must not be"
                    + " mounted noexec (choose another with -Djava.io.tmpdir= in FAIRLEAD_JAVA_OPTS)";
        }
        String message = failure instanceof IOException
                        || failure instanceof UncheckedIOException
                        || failure instanceof RaftException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
        return remedy.isEmpty() ? message : message + ": " + remedy;
    }
}
