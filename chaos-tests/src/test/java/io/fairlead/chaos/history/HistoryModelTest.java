package io.fairlead.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fairlead.chaos.check.Verdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests each model on short histories. In the shorthand, {@code !} is an invocation, {@code .} a successful response
 * and {@code ?} an unknown outcome.
 */
class HistoryModelTest {
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            REGISTER  | right | !1 "f":"write","value":5 / .1 / !2 "f":"read" / .2 "value":5
            REGISTER  | wrong | !1 "f":"write","value":5 / .1 / !2 "f":"read" / .2 "value":null
            REGISTER  | right | !1 "f":"write","value":5 / ?1 / !2 "f":"read" / .2 "value":null
            REGISTER  | right | !1 "f":"cas","expected":null,"value":1 / .1 "done":true / !1 "f":"cas","expected":2,"value":3 / .1 "done":false
            REGISTER  | wrong | !1 "f":"write","key":1,"value":5 / .1 / !2 "f":"read","key":1 / .2 "value":6
            MAP       | right | !1 "f":"append","value":"a" / .1 / !1 "f":"append","value":"b" / .1 / !2 "f":"read" / .2 "value":"ab"
            MAP       | wrong | !1 "f":"append","value":"a" / .1 / !1 "f":"delete" / .1 / !2 "f":"read" / .2 "value":"a"
            REVISIONS | right | !1 "f":"put","key":1,"value":5 / .1 "revision":2 / !2 "f":"get","key":1 / .2 "revision":2,"modified":2,"value":5
            REVISIONS | wrong | !1 "f":"put","key":1,"value":5 / .1 "revision":2 / !1 "f":"put","key":1,"value":6 / .1 "revision":2
            LOCK      | right | !1 "f":"acquire" / !2 "f":"acquire" / .1 / !1 "f":"release" / .2 / .1
            LOCK      | wrong | !1 "f":"acquire" / !2 "f":"acquire" / .1 / .2
            LOCK      | wrong | !1 "f":"acquire" / .1 "fence":7 / !1 "f":"release" / .1 / !2 "f":"acquire" / .2 "fence":7
            LOCK      | right | !1 "f":"acquire" / .1 / !2 "f":"acquire" / .2 "done":false
            SETS      | right | !1 "f":"add","value":1 / !2 "f":"read" / ?1 / .2 "value":[1] / !2 "f":"read" / .2 "value":[1]
            SETS      | wrong | !1 "f":"add","value":1 / .1 / !2 "f":"read" / .2 "value":[]
            SETS      | wrong | !2 "f":"read" / .2 "value":[1] / !1 "f":"add","value":1 / .1
            SETS      | wrong | !1 "f":"add","value":1 / !2 "f":"read" / .2 "value":[1] / !2 "f":"read" / .2 "value":[] / .1
            SETS      | wrong | !1 "f":"add","value":1 / !2 "f":"add","value":2 / !3 "f":"read" / !4 "f":"read" / .3 "value":[1] / .4 "value":[2]
            ACCOUNTS  | right | !1 "f":"open","value":{"a":5,"b":5} / .1 / !2 "f":"transfer" / !1 "f":"read" / .1 "value":{"a":3,"b":7} / .2 "done":true
            ACCOUNTS  | wrong | !1 "f":"open","value":{"a":5,"b":5} / .1 / !1 "f":"read" / .1 "value":{"a":3,"b":5}
            ACCOUNTS  | wrong | !1 "f":"open","value":{"a":5,"b":5} / .1 / !1 "f":"read" / .1 "value":{"a":-1,"b":11}
            FENCES    | right | !1 "f":"write" / .1 "fence":3,"revision":5 / !2 "f":"write" / .2 "fence":4,"revision":6
            FENCES    | wrong | !2 "f":"write" / .2 "fence":4,"revision":6 / !1 "f":"write" / .1 "fence":3,"revision":7
            FENCES    | wrong | !1 "f":"acquire" / !2 "f":"acquire" / .1 "fence":3 / .2 "fence":3
            WATCHES   | right | !1 "f":"put","value":1 / .1 "revision":2 / !1 "f":"put","value":2 / ?1 / !2 "f":"watch","from":1 / .2 "events":[[2,1],[3,2]]
            WATCHES   | wrong | !1 "f":"put","value":1 / .1 "revision":2 / !1 "f":"put","value":2 / .1 "revision":3 / !2 "f":"watch","from":1 / .2 "events":[[3,2]]
            WATCHES   | wrong | !1 "f":"put","value":1 / .1 "revision":2 / !2 "f":"watch","from":1 / .2 "events":[[2,1],[2,1]]
            WATCHES   | wrong | !1 "f":"put","value":1 / .1 "revision":2 / !1 "f":"put","value":2 / .1 "revision":3 / !2 "f":"watch","from":1 / .2 "events":[[3,2],[2,1]]
            WATCHES   | wrong | !1 "f":"put","value":1 / .1 "revision":2 / !2 "f":"watch","from":1 / .2 "events":[[3,1]]
            WATCHES   | wrong | !2 "f":"watch","from":1 / .2 "events":[[3,1]]
            """)
    void model_accepts_valid_and_rejects_invalid_histories(HistoryModel model, String expected, String history)
            throws IOException {
        Verdict verdict = checkHistory(model, expandShorthand(history));

        assertThat(verdict instanceof Verdict.Linearizable ? "right" : "wrong").isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            right              | !1@50 "f":"get","lease":1 / .1@60 "alive":true
            right              | !1@120 "f":"get","lease":1 / .1@125 "alive":false
            expired too early   | !1@50 "f":"get","lease":1 / .1@60 "alive":false
            right              | !1@50 "f":"revoke","lease":1 / .1@60 / !1@61 "f":"list" / .1@62 "alive":[]
            reappeared     | !1@50 "f":"revoke","lease":1 / .1@60 / !1@61 "f":"list" / .1@62 "alive":[1]
            expired too early   | !1@90 "f":"renew","lease":1 / .1@91 / !1@180 "f":"list" / .1@181 "alive":[]
            did not expire  | !1@150 "f":"get","lease":1 / .1@155 "alive":true
            right              | !2@60 "f":"renew","lease":1 / !1@150 "f":"get","lease":1 / .1@155 "alive":true
            was never granted  | !1@50 "f":"list" / .1@60 "alive":[1,2]
            """)
    void lease_model_enforces_ttl_and_grace_period(String expected, String history) throws IOException {
        String granted = "!1@1 \"f\":\"grant\",\"lease\":1,\"ttl\":100,\"grace\":20 / .1@5 / ";

        Verdict verdict = checkHistory(HistoryModel.LEASES, expandShorthand(granted + history));

        String found = verdict instanceof Verdict.NotLinearizable violation ? violation.explanation() : "right";
        assertThat(found.lines().findFirst().orElse("")).contains(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            line 1 is not JSON                   | nonsense
            line 1: not a JSON object               | 5
            line 1: "process" is missing         | {"type":"invoke"}
            line 1: "f" is "fly", must be one of | {"type":"invoke","process":1,"f":"fly"}
            line 1: the model "register" does not support "append"   | {"type":"invoke","process":1,"f":"append","value":"a"}
            line 1: process 1 has no pending call   | {"type":"ok","process":1}
            """)
    void malformed_line_is_rejected_with_reason(String expected, String line) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> checkHistory(HistoryModel.REGISTER, line))
                .withMessageStartingWith(expected);
    }

    @Test
    void first_violating_response_is_reported() throws IOException {
        String history = "!1 \"f\":\"write\",\"value\":5 / .1 / !2 \"f\":\"read\" / .2 \"value\":4"
                + " / !1 \"f\":\"write\",\"value\":6 / .1 / !2 \"f\":\"read\" / .2 \"value\":3";

        assertThat(checkHistory(HistoryModel.REGISTER, expandShorthand(history)))
                .isInstanceOfSatisfying(
                        Verdict.NotLinearizable.class,
                        violation -> assertThat(
                                        violation.evidence().orElseThrow().breaking())
                                .hasToString("p2 [3..4] read() -> 4"));
    }

    private static Verdict checkHistory(HistoryModel model, String lines) throws IOException {
        return model.check(new BufferedReader(new StringReader(lines))).verdict();
    }

    private static String expandShorthand(String shorthand) {
        StringBuilder lines = new StringBuilder();
        for (String line : shorthand.split(" / ", -1)) {
            String[] parts = line.strip().split(" ", 2);
            String[] processAndTime = parts[0].substring(1).split("@", 2);
            String type = line.strip().startsWith("!") ? "invoke" : line.strip().startsWith(".") ? "ok" : "info";
            lines.append("{\"type\":\"").append(type).append("\",\"process\":").append(processAndTime[0]);
            lines.append(processAndTime.length > 1 ? ",\"time\":" + processAndTime[1] : "");
            lines.append(parts.length > 1 ? "," + parts[1] : "").append("}\n");
        }
        return lines.toString();
    }
}
