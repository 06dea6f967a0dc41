package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.StartException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests that a linkage error at startup distinguishes a missing JAR from a native library that cannot be loaded. */
class StartupResourcesTest {
    private static StartException startupErrorFor(Throwable failure) {
        return new StartupResources().abort(failure, Path.of("data"));
    }

    @Test
    void missing_class_is_reported_as_a_class_path_problem() {
        Throwable missing = new NoClassDefFoundError("org/xbill/DNS/Record")
                .initCause(new ClassNotFoundException("org.xbill.DNS.Record"));

        assertThat(startupErrorFor(missing))
                .hasMessageContainingAll("org.xbill.DNS.Record", "class path")
                .hasMessageNotContaining("native");
    }

    @Test
    void native_library_error_suggests_changing_the_temporary_directory() {
        assertThat(startupErrorFor(new UnsatisfiedLinkError("failed to map segment")))
                .hasMessageContaining("java.io.tmpdir");
    }
}
