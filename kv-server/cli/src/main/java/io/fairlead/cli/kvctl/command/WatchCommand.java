package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl watch} command. */
@Command(
        name = "watch",
        customSynopsis = "kvctl watch [OPTIONS] KEY [END] [-- COMMAND...]",
        description = {
            "Prints every change of a key or a range of keys until the command is interrupted.",
            "If COMMAND is given, it runs for each change, with the environment variables ETCD_WATCH_REVISION,"
                    + " ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY and ETCD_WATCH_VALUE. The values of the event type, the"
                    + " key and the value include quotation marks.",
            "With --interactive, commands such as 'watch --prefix /orders/' are read from standard input. The"
                    + " command 'progress' requests the revision that the watches have reached."
        },
        footer = {
            "  kvctl watch --prefix /orders/",
            "  kvctl watch --prefix /orders/ --rev 42 --prev-kv",
            "  kvctl watch /config/app.yaml -- ./reload.sh"
        })
public final class WatchCommand implements Runnable {
    private final CommandContext session;
    private final List<String> command;

    @Parameters(
            arity = "0..2",
            paramLabel = "KEY",
            description = "The key to watch, optionally followed by the end of a key range (exclusive).")
    List<String> range = new ArrayList<>();

    @Option(names = "--prefix", description = "Select all keys that have KEY as their prefix.")
    boolean prefix;

    @Option(names = "--rev", paramLabel = "REV", description = "Start at this revision. Default: only future changes.")
    long revision;

    @Option(names = "--prev-kv", description = "Also print the previous value of each changed key.")
    boolean previous;

    @Option(
            names = "--progress-notify",
            description = "Periodically print the current revision, even if nothing changes.")
    boolean progress;

    @Option(
            names = {"-i", "--interactive"},
            description = "Read watch commands from standard input.")
    boolean interactive;

    /**
     * Creates the command.
     *
     * @param command the arguments after {@code --}
     */
    public WatchCommand(CommandContext session, List<String> command) {
        this.session = session;
        this.command = command;
    }

    @Override
    public void run() {
        if (interactive) {
            runInteractiveLoop();
        }
        new ResumingWatch(session, buildRequest(), command).run();
        throw new CommandException(CommandException.INTERRUPTED, "watch is canceled by the server");
    }

    private WatchCreateRequest buildRequest() {
        String key = session.prefixedEnvironmentVariable("WATCH_KEY");
        if (key != null && !key.isEmpty()) {
            if (!range.isEmpty()) {
                throw CommandException.badArguments("bad number of arguments (found conflicting environment key)");
            }
            range.add(key);
            String end = session.prefixedEnvironmentVariable("WATCH_RANGE_END");
            if (end != null && !end.isEmpty()) {
                range.add(end);
            }
        }
        if (range.isEmpty()) {
            throw CommandException.badArguments("bad number of arguments: specify the key to watch");
        }
        RequestRange keys = RequestRange.of(range.get(0), range.size() > 1 ? range.get(1) : null, prefix, false);
        return WatchCreateRequest.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.end())
                .setStartRevision(revision)
                .setPrevKv(previous)
                .setProgressNotify(progress)
                .build();
    }

    private void runInteractiveLoop() {
        List<ResumingWatch> all = new CopyOnWriteArrayList<>();
        while (true) {
            String line = session.readRequiredInputLine();
            List<String> words = LineTokenizer.tokenize(line);
            String first = words.isEmpty() ? "" : words.get(0);
            if (first.equals("watch")) {
                ResumingWatch watching = parseWatch(words.subList(1, words.size()));
                if (watching != null) {
                    all.add(watching);
                    Thread thread = new Thread(watching, "watch " + all.size());
                    thread.setDaemon(true);
                    thread.start();
                }
            } else if (first.equals("progress")) {
                all.forEach(ResumingWatch::requestProgress);
            } else {
                session.terminal().warn("Invalid command: " + line + " (watch and progress supported)");
            }
        }
    }

    private @Nullable ResumingWatch parseWatch(List<String> words) {
        int separator = words.indexOf("--");
        List<String> own = separator < 0 ? words : words.subList(0, separator);
        List<String> programArguments = separator < 0 ? List.of() : words.subList(separator + 1, words.size());
        WatchCommand watch = new WatchCommand(session, programArguments);
        try {
            new CommandLine(watch).setExpandAtFiles(false).parseArgs(own.toArray(String[]::new));
            return new ResumingWatch(session, watch.buildRequest(), programArguments);
        } catch (ParameterException | CommandException e) {
            session.terminal().warn("Invalid command watch " + String.join(" ", words) + " (" + e.getMessage() + ")");
            return null;
        }
    }
}
