package io.fairlead.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which changes the comparison of two builds reports. */
class ComparisonTest {
    private static Recording recording(int status, String body) throws IOException {
        Step step = Step.parse("GET /a");
        Result result = new Result(step);
        result.put("status", status);
        result.putText("body", body.replace('\'', '"'));
        return new Recording(Map.of("GET /a", new Masks().apply(step, result)), List.of(), Set.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':{'b':1}}   | {'a':{}}         | body/a/b was 1, is (missing)
            {'a':1}         | {'a':'1'}        | body/a was 1, is "1"
            {'a':[]}        | {'a':null}       | body/a was array of 0, is null
            {'error':'a b'} | {'error':'b a'}  | body/error was "a b", is "b a"
            [1]             | [1,2]            | body was array of 1, is array of 2
            {'revision':1}  | {}               | body/revision was *, is (missing)
            {'revision':1}  | {'revision':'1'} | body/revision was *, is "*"
            <a><b>1</b></a> | <a/>             | body/a/b was 1, is (missing)
            ci, reader      | ci, reader, root | body was ci, reader, is ci, reader, root
            """)
    void lost_field_and_changed_output_are_reported(String before, String after, String problem) throws IOException {
        assertThat(Comparison.problems(recording(200, before), recording(200, after), List.of()))
                .containsExactly("GET /a: " + problem);
    }

    @Test
    void new_field_longer_error_and_another_revision_are_allowed() throws IOException {
        assertThat(Comparison.problems(
                        recording(200, "{'revision':1,'error':'a c'}"),
                        recording(200, "{'a':1,'revision':2,'error':'a, b c'}"),
                        List.of()))
                .isEmpty();
    }

    @Test
    void correction_allows_only_its_own_change_and_fails_when_it_is_stale() throws IOException {
        List<String> corrections = List.of("GET /a | status | 404");

        assertThat(Comparison.problems(recording(200, ""), recording(404, ""), corrections))
                .isEmpty();
        assertThat(Comparison.problems(recording(200, ""), recording(500, ""), corrections))
                .contains("GET /a: status was 200, is 500");
        assertThat(Comparison.problems(recording(200, ""), recording(200, ""), corrections))
                .singleElement()
                .asString()
                .startsWith("no difference needs");
    }

    @Test
    void operation_without_a_step_is_reported() {
        Recording release = new Recording(Map.of(), List.of(), Set.of("kvctl get"));

        assertThat(Comparison.problems(release, release, List.of())).containsExactly("no script calls kvctl get");
    }
}
