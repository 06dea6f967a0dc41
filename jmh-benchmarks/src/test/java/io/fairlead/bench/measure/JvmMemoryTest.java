package io.fairlead.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JvmMemoryTest {
    @Test
    void gc_log_parser_ignores_concurrent_phases() {
        String log = """
                [1.2s][info][gc] GC(0) Pause Init Mark (unload classes) 0.045ms
                [1.3s][info][gc] GC(0) Concurrent marking 477.125ms
                [9,1s][info][gc] GC(1) Pause Young (Allocation Failure) 139M->84M(395M) 95,022ms
                """;

        assertThat(JvmMemory.parseGcPauseMicros(log)).containsExactly(45, 95_022);
    }
}
