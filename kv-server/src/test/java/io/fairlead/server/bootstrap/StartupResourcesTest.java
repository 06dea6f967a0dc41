package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.StartException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests that a linkage error at startup distinguishes a missing JAR from a native library that cannot be loaded. */
class StartupResourcesTest {
    private static StartException after(Throwable failure) {
        return new StartupResources().abort(failure, Path.of("data"));
    }

    @Test
    void a_missing_jar_is_not_called_a_native_library() {
        Throwable missing = new NoClassDefFoundError("org/xbill/DNS/Record")
                .initCause(new ClassNotFoundException("org.xbill.DNS.Record"));

        assertThat(after(missing))
                .hasMessageContainingAll("org.xbill.DNS.Record", "class path")
                .hasMessageNotContaining("native");
    }

    @Test
    void a_native_library_that_may_not_run_leads_to_the_temporary_directory() {
        assertThat(after(new UnsatisfiedLinkError("failed to map segment"))).hasMessageContaining("java.io.tmpdir");
    }
}
