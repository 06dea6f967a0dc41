package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClientStream;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.KeyValuePrinter;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchProgressRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A watch that resumes on another member, without missing events, when its member becomes unavailable. */
final class ResumingWatch implements Runnable {
    private static final long PAUSE_MILLIS = 500;

    private final CommandContext session;
    private final WatchCreateRequest request;
    private final List<String> command;
    private long nextRevision;
    private volatile @Nullable ClientStream<WatchResponse> stream;

    /**
     * Creates the watch.
     *
     * @param command the program to run for each event, or an empty list for none
     */
    ResumingWatch(CommandContext session, WatchCreateRequest request, List<String> command) {
        this.session = session;
        this.request = request;
        this.command = command;
        this.nextRevision = request.getStartRevision();
    }

    /** Prints events until the server cancels the watch. */
    @Override
    public void run() {
        boolean isActive = true;
        boolean wasCreated = false;
        while (isActive) {
            try (ClientStream<WatchResponse> opened =
                    session.client().openStream("etcdserverpb.Watch/Watch", WatchResponse.parser())) {
                stream = opened;
                opened.send(WatchRequest.newBuilder()
                        .setCreateRequest(request.toBuilder().setStartRevision(nextRevision))
                        .build());
                WatchResponse response = opened.awaitNextResponse();
                while (response != null && (isActive = handleResponse(response))) {
                    wasCreated = true;
                    response = opened.awaitNextResponse();
                }
            } catch (CallException e) {
                if (!wasCreated || !e.canFailOver(true)) {
                    throw e;
                }
                session.client().failOver();
                Sleeps.sleepMillis(PAUSE_MILLIS);
            }
        }
    }

    private boolean handleResponse(WatchResponse response) {
        if (response.getCreated() && !response.getCanceled()) {
            // Record the start revision of a watch for future events, so that a failover misses none.
            nextRevision = nextRevision == 0 ? response.getHeader().getRevision() + 1 : nextRevision;
            return true;
        }
        if (response.getCanceled()) {
            String reason = response.getCompactRevision() > 0
                    ? "etcdserver: mvcc: required revision has been compacted"
                    : response.getCancelReason();
            session.terminal().warn("watch was canceled (" + reason + ")");
        } else if (response.getEventsCount() == 0) {
            session.terminal()
                    .println("progress notify: " + response.getHeader().getRevision());
        }
        session.print(new EventsResult(response));
        if (!response.getFragment()) {
            nextRevision = Math.max(nextRevision, response.getHeader().getRevision() + 1);
        }
        if (!command.isEmpty()) {
            response.getEventsList().forEach(event -> runProgramForEvent(event, response));
        }
        return !response.getCanceled();
    }

    private void runProgramForEvent(Event event, WatchResponse response) {
        int status = Subprocess.run(
                command,
                Map.of(
                        "ETCD_WATCH_REVISION",
                                String.valueOf(response.getHeader().getRevision()),
                        "ETCD_WATCH_EVENT_TYPE", '"' + event.getType().name() + '"',
                        "ETCD_WATCH_KEY", Escapes.quoted(event.getKv().getKey()),
                        "ETCD_WATCH_VALUE", Escapes.quoted(event.getKv().getValue())),
                Subprocess.NO_INPUT);
        if (status != 0) {
            throw new CommandException(CommandException.FAILED, "command " + command + " exited with status " + status);
        }
    }

    /** Requests a progress notification, which arrives on the watch stream. */
    void requestProgress() {
        ClientStream<WatchResponse> open = stream;
        if (open != null) {
            open.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    /** The output for one watch response. */
    private final class EventsResult implements CommandResult {
        private final WatchResponse response;

        EventsResult(WatchResponse response) {
            this.response = response;
        }

        @Override
        public void printSimple(Terminal terminal) {
            KeyValuePrinter lines = new KeyValuePrinter(terminal, session.options().hex, false);
            for (Event event : response.getEventsList()) {
                terminal.out().println(colorizeEventType(event, terminal));
                if (event.hasPrevKv()) {
                    lines.print(event.getPrevKv());
                }
                lines.print(event.getKv());
            }
        }

        private static String colorizeEventType(Event event, Terminal terminal) {
            boolean isPut = event.getType() == Event.EventType.PUT;
            return terminal.colorize(
                    isPut ? Terminal.Color.GOOD : Terminal.Color.BAD,
                    event.getType().name());
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            for (Event event : response.getEventsList()) {
                fields.printValue("Type", event.getType());
                if (event.hasPrevKv()) {
                    fields.printKeyValue("Prev", event.getPrevKv());
                }
                fields.printKeyValue("", event.getKv());
            }
        }

        @Override
        public Object toJson() {
            return GoJson.newObject(
                    "Header", response.getHeader(),
                    "Events", GoJson.nullIfEmpty(response.getEventsList()),
                    "CompactRevision", response.getCompactRevision(),
                    "Canceled", response.getCanceled(),
                    "Created", response.getCreated());
        }

        @Override
        public WatchResponse toProtobuf() {
            return response;
        }
    }
}
