package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/** A watch listener that records each message as a line of text. */
final class RecordedWatch implements WatchListener {
    private final List<String> heard = new ArrayList<>();
    private int room = Integer.MAX_VALUE;
    private boolean fails;
    private int dequeuedKeyBytes;

    /** Sets how many more messages this listener accepts before it reports that it is not ready. */
    void takeOnly(int messages) {
        room = messages;
    }

    /** Makes this listener throw an exception when it receives a message. */
    void failOnce() {
        fails = true;
    }

    /** Returns and clears the messages that were received since the previous call. */
    List<String> heard() {
        List<String> lines = List.copyOf(heard);
        heard.clear();
        return lines;
    }

    private void hear(String line) {
        if (room-- <= 0) {
            throw new AssertionError("received a message while not ready: " + line);
        }
        if (fails) {
            throw new IllegalStateException("injected listener failure");
        }
        heard.add(line);
    }

    @Override
    public boolean isReady() {
        return room > 0;
    }

    @Override
    public void created(long watchId, long revision) {
        hear("created " + watchId + " at " + revision);
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        hear("refused " + refusal + " at " + revision);
    }

    @Override
    public void denied(KvError why, long revision) {
        hear("denied " + why + " at " + revision);
    }

    @Override
    public void tooMany(String limit, long revision) {
        hear("too many: " + limit);
    }

    @Override
    public void dequeued(int keyBytes) {
        dequeuedKeyBytes += keyBytes;
    }

    int dequeuedKeyBytes() {
        return dequeuedKeyBytes;
    }

    @Override
    public void endedByRights(long watchId, KvError why, long revision) {
        hear("ended " + watchId + " " + why + " at " + revision);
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
        events.events().forEach(event -> line.append(' ').append(text(event)));
        hear(line + (events.isCut() ? " ..." : "") + " at " + events.revision());
    }

    static String text(Event event) {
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
        hear("compacted " + watchId + " at " + compactedRevision);
    }

    @Override
    public void cancelled(long watchId, long revision) {
        hear("cancelled " + watchId + " at " + revision);
    }

    @Override
    public void abandoned() {
        heard.add("abandoned");
    }

    @Override
    public void progress(long watchId, long revision) {
        hear("progress " + watchId + " at " + revision);
    }
}
