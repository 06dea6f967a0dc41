package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/** A watch listener that records each message as a line of text. */
final class RecordingWatchListener implements WatchListener {
    private final List<String> received = new ArrayList<>();
    private int capacity = Integer.MAX_VALUE;
    private boolean fails;
    private int dequeuedKeyBytes;

    /** Sets how many more messages this listener accepts before it reports that it is not ready. */
    void setCapacity(int messages) {
        capacity = messages;
    }

    /** Makes this listener throw an exception when it receives a message. */
    void failOnNextMessage() {
        fails = true;
    }

    /** Returns and clears the messages that were received since the previous call. */
    List<String> drainMessages() {
        List<String> lines = List.copyOf(received);
        received.clear();
        return lines;
    }

    private void recordMessage(String line) {
        if (capacity-- <= 0) {
            throw new AssertionError("received a message while not ready: " + line);
        }
        if (fails) {
            throw new IllegalStateException("injected listener failure");
        }
        received.add(line);
    }

    @Override
    public boolean isReady() {
        return capacity > 0;
    }

    @Override
    public void created(long watchId, long revision) {
        recordMessage("created " + watchId + " at " + revision);
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        recordMessage("refused " + refusal + " at " + revision);
    }

    @Override
    public void denied(KvError error, long revision) {
        recordMessage("denied " + error + " at " + revision);
    }

    @Override
    public void limitExceeded(String limit, long revision) {
        recordMessage("too many: " + limit);
    }

    @Override
    public void dequeued(int keyBytes) {
        dequeuedKeyBytes += keyBytes;
    }

    int dequeuedKeyBytes() {
        return dequeuedKeyBytes;
    }

    @Override
    public void permissionRevoked(long watchId, KvError error, long revision) {
        recordMessage("ended " + watchId + " " + error + " at " + revision);
    }

    @Override
    public void changed(long watchId, WatchEvents events) {
        assertThat(events.encoded())
                .as("the bytes that a client receives")
                .isEqualTo(WatchResponse.newBuilder()
                        .addAllEvents(events.events())
                        .build()
                        .toByteArray());
        StringBuilder line = new StringBuilder(watchId + ":");
        events.events().forEach(event -> line.append(' ').append(describeEvent(event)));
        recordMessage(line + (events.isFragment() ? " ..." : "") + " at " + events.revision());
    }

    static String describeEvent(Event event) {
        boolean isPut = event.getType() == Event.EventType.PUT;
        String previous = event.hasPrevKv() ? "(" + event.getPrevKv().getValue().toStringUtf8() + ")" : "";
        return event.getKv().getModRevision()
                + (isPut ? "+" : "-")
                + event.getKv().getKey().toStringUtf8()
                + (isPut ? "=" + event.getKv().getValue().toStringUtf8() : "")
                + previous;
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        recordMessage("compacted " + watchId + " at " + compactedRevision);
    }

    @Override
    public void cancelled(long watchId, long revision) {
        recordMessage("cancelled " + watchId + " at " + revision);
    }

    @Override
    public void aborted() {
        received.add("abandoned");
    }

    @Override
    public void progress(long watchId, long revision) {
        recordMessage("progress " + watchId + " at " + revision);
    }
}
