package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the event order that {@link RaftListener} specifies. The simulator also checks it in every run. */
class EventDispatcherTest {
    private final EventDispatcher events = new EventDispatcher(1, 2, new CallbackFailures(1));
    private final RecordingListener recorder = new RecordingListener();

    private static final class RecordingListener implements RaftListener {
        final List<String> lines = new ArrayList<>();

        @Override
        public void onRoleChanged(Role role, long term, long leader, String reason) {
            lines.add(role + " " + term);
        }

        @Override
        public void onLeaderReady(long term) {
            lines.add("ready " + term);
        }

        @Override
        public void onConfigurationChanged(Configuration configuration, long index, boolean committed) {
            lines.add("configuration " + index + (committed ? " committed" : ""));
        }

        @Override
        public void onStopped(@Nullable Throwable cause) {
            lines.add("stopped");
        }
    }

    @Test
    void listener_added_later_first_receives_the_current_state() {
        events.onStarted(Role.FOLLOWER, 3, Configuration.empty(), 0, true);
        events.onRoleChanged(Role.LEADER, 4, 2, "won");
        events.onConfigurationChanged(Configuration.empty(), new EntryId(4, 7), false);
        events.onLeaderReady(4);

        events.addListener(recorder);
        assertThat(recorder.lines).containsExactly("LEADER 4", "configuration 7", "ready 4");

        events.onRoleChanged(Role.FOLLOWER, 5, 1, "another leads");
        assertThat(recorder.lines).endsWith("FOLLOWER 5").hasSize(4);
    }

    @Test
    void leader_ready_event_is_not_replayed_after_a_role_change() {
        events.onRoleChanged(Role.LEADER, 4, 2, "won");
        events.onLeaderReady(4);
        events.onRoleChanged(Role.FOLLOWER, 5, 0, "a later term");
        events.addListener(recorder);
        assertThat(recorder.lines).containsExactly("FOLLOWER 5");
    }

    @Test
    void listener_added_before_the_start_receives_the_initial_state() {
        events.addListener(recorder);
        events.onStarted(Role.FOLLOWER, 3, Configuration.empty(), 0, true);
        assertThat(recorder.lines).containsExactly("FOLLOWER 3", "configuration 0 committed");
    }

    @Test
    void listener_that_throws_does_not_affect_other_listeners() {
        events.addListener(new RaftListener() {
            @Override
            public void onRoleChanged(Role role, long term, long leader, String reason) {
                throw new IllegalStateException("injected listener failure");
            }
        });
        events.addListener(recorder);
        events.onRoleChanged(Role.CANDIDATE, 1, 0, "election timeout");
        assertThat(recorder.lines).containsExactly("CANDIDATE 1");
    }

    @Test
    void no_event_is_delivered_after_the_stop_event() {
        events.addListener(recorder);
        events.onStopped(null);
        events.onRoleChanged(Role.CANDIDATE, 1, 0, "too late");
        events.notifyListeners(listener -> listener.onLeaderReady(1));
        assertThat(recorder.lines).containsExactly("STOPPED 0", "stopped");
    }
}
