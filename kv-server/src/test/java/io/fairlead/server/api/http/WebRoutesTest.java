package io.fairlead.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class WebRoutesTest {
    private final WebRoutes routes = new WebRoutes()
            .add("GET", "/apps", request -> WebResponse.empty(200).toFuture())
            .add("GET", "/apps/delta", request -> WebResponse.empty(201).toFuture())
            .add("GET", "/apps/{app}", request -> WebResponse.empty(202).toFuture())
            .add("PUT", "/apps/{app}/{id}", request -> WebResponse.empty(203).toFuture());

    private String describeMatch(String method, String path) {
        return routes.find(method, path)
                .map(found -> found.route().template() + " " + found.parameters())
                .orElse("none");
    }

    @Test
    void route_matches_with_and_without_a_trailing_slash() {
        assertThat(describeMatch("GET", "/apps")).isEqualTo("/apps {}");
        assertThat(describeMatch("GET", "/apps/")).isEqualTo("/apps {}");
        assertThat(describeMatch("GET", "/apps/x/")).isEqualTo("/apps/{app} {app=x}");
    }

    @Test
    void earlier_literal_route_takes_precedence_over_a_path_parameter() {
        assertThat(describeMatch("GET", "/apps/delta")).isEqualTo("/apps/delta {}");
    }

    @Test
    void path_parameters_are_decoded_exactly_once() {
        assertThat(routes.find("PUT", "/apps/a%2Fb/10.1.0.7:orders%3A80%2580+%3Cscript%3E")
                        .orElseThrow()
                        .parameters())
                .isEqualTo(Map.of("app", "a/b", "id", "10.1.0.7:orders:80%80+<script>"));
        assertThatThrownBy(() -> routes.find("GET", "/apps/50%")).isInstanceOf(WebException.class);
    }

    @Test
    void head_matches_get_routes_and_allowed_methods_are_listed() {
        assertThat(describeMatch("HEAD", "/apps")).isEqualTo("/apps {}");
        assertThat(describeMatch("POST", "/apps")).isEqualTo("none");
        assertThat(routes.methods("/apps/x/y")).containsExactly("PUT");
        assertThat(routes.methods("/elsewhere")).isEmpty();
    }
}
