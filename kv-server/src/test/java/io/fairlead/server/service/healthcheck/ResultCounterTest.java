package io.fairlead.server.service.healthcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResultCounterTest {
    private static final CheckSpec SPEC = CheckSpec.builder(CheckKind.TCP)
            .target("localhost:80")
            .successesBeforePassing(2)
            .failuresBeforeWarning(2)
            .failuresBeforeCritical(3)
            .build();

    /** Each letter is a check status: p for passing, w for warning, c for critical. */
    @ParameterizedTest
    @CsvSource({"c, c", "pccc, ppwc", "cpp, ccp", "pccpcc, ppwwww", "ccc, ccc", "pw, pw", "cpcpc, ccccc"})
    void first_result_applies_at_once_and_later_ones_at_their_threshold(String results, String expected) {
        ResultCounter counter = new ResultCounter();
        Check check = Check.of("a", "", "", SPEC, CheckStatus.PASSING);
        StringBuilder statuses = new StringBuilder();
        for (int i = 0; i < results.length(); i++) {
            CheckStatus decided = counter.count(
                    check,
                    List.of(CheckStatus.PASSING, CheckStatus.WARNING, CheckStatus.CRITICAL)
                            .get("pwc".indexOf(results.charAt(i))));
            check = decided == null ? check : check.withResult(decided, "probed");
            statuses.append(check.status().text().charAt(0));
        }
        assertThat(statuses).hasToString(expected);
    }
}
