package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FleetSizeWarningTest {

    private final List<String> log = new ArrayList<>();

    @Test
    void default_options_cause_one_warning_before_the_limit() {
        var warning = new FleetSizeWarning(() -> true, log::add);

        warning.check(10_000);
        assertThat(log).isEmpty();

        warning.check(80_000);
        warning.check(200_000);
        assertThat(log).singleElement().asString().contains("instances=80000", "-XX:TieredStopAtLevel=4");
    }

    @Test
    void optimizing_compiler_causes_no_warning() {
        new FleetSizeWarning(() -> false, log::add).check(200_000);

        assertThat(log).isEmpty();
    }
}
