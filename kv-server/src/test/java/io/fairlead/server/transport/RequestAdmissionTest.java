package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestAdmissionTest {
    private static final int MIB = 1 << 20;
    private static final int START = RequestAdmission.PROOF_BYTES;

    private final ManualTimers time = new ManualTimers();
    /** A memory budget that admits 6 MiB of large requests at a time. */
    private final MemoryBudget budget = new MemoryBudget(32 * MIB, time::nanoTime);

    private final RequestAdmission admission = new RequestAdmission(budget, time);
    private final List<String> events = new ArrayList<>();

    private RequestAdmission.Upload openUpload(String name, Object connection, int length) {
        return admission.open(connection, length, 64 << 10, new RequestAdmission.Listener() {
            @Override
            public void onAdmitted() {
                events.add(name + " admitted");
            }

            @Override
            public void onAborted(LimitExceededException cause) {
                events.add(name + " " + cause.getMessage().split(" ", -1)[1]);
            }
        });
    }

    private RequestAdmission.Upload startUpload(String name, int length, boolean isAdmitted) {
        RequestAdmission.Upload upload = openUpload(name, name, length);
        assertThat(upload.onReceived(START)).isEqualTo(isAdmitted);
        return upload;
    }

    @Test
    void request_without_body_bytes_reserves_no_memory_and_times_out() {
        openUpload("silent", "a", 6 * MIB);
        assertThat(budget.bytes(Use.REQUESTS)).isZero();
        startUpload("other", 6 * MIB, true).close();

        time.advance(29_000);
        assertThat(events).isEmpty();
        time.advance(2_000);
        assertThat(events).containsExactly("silent request_body_seconds");
    }

    @Test
    void stalled_upload_loses_its_memory_only_when_another_waits() {
        startUpload("stalled", 6 * MIB, true);
        time.advance(5_000);
        assertThat(events).isEmpty();

        startUpload("other", MIB, false);
        time.advance(100);

        assertThat(events).containsExactly("stalled slow_client_milliseconds", "other admitted");
    }

    @Test
    void paused_upload_gets_a_longer_grace_period_if_waiting_uploads_are_equally_large() {
        startUpload("paused", 4 * MIB, true);
        startUpload("similar", 4 * MIB, false);

        time.advance(2_000);
        assertThat(events).isEmpty();
        time.advance(4_000);
        assertThat(events).containsExactly("paused slow_client_milliseconds", "similar admitted");
    }

    @Test
    void active_upload_keeps_its_memory_and_the_smallest_waiting_upload_is_admitted_next() {
        RequestAdmission.Upload first = startUpload("first", 6 * MIB, true);
        startUpload("long", 6 * MIB, false);
        startUpload("short", MIB, false);
        for (int i = 0; i < 10; i++) {
            first.onReceived(256 << 10);
            time.advance(200);
        }
        assertThat(events).isEmpty();

        first.close();

        assertThat(events).containsExactly("short admitted");
    }

    @Test
    void one_connection_uses_at_most_half_of_the_upload_memory() {
        assertThat(openUpload("first", "same", 2 * MIB).onReceived(START)).isTrue();
        assertThat(openUpload("second", "same", 2 * MIB).onReceived(START)).isFalse();

        startUpload("other", 3 * MIB, true);
    }

    @Test
    void full_queue_rejects_its_longest_request_and_closing_returns_all_memory() {
        List<RequestAdmission.Upload> uploads = new ArrayList<>(List.of(startUpload("first", 6 * MIB, true)));
        for (int i = 0; i < 128; i++) {
            uploads.add(startUpload("long" + i, 2 * MIB, false));
        }

        assertThatThrownBy(() -> openUpload("longer", "b", 3 * MIB).onReceived(START))
                .hasMessageContaining("request_memory_bytes");
        uploads.add(startUpload("short", MIB, false));

        assertThat(events).containsExactly("long127 request_memory_bytes");
        uploads.forEach(RequestAdmission.Upload::close);
        assertThat(budget.bytes(Use.REQUESTS)).isZero();
    }
}
