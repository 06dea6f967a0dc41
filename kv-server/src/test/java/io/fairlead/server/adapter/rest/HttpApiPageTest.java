package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Generates the HTTP API reference from {@code openapi.yaml}, and checks that the manual contains the same page. */
class HttpApiPageTest {
    private static final Path SOURCE = Path.of("src/main/resources/io/fairlead/server/adapter/rest/openapi.yaml");
    private static final Path PAGE = Path.of("../docs/reference/http-api.md");
    private static final Path EXPECTED = Path.of("target/http-api.md");

    private static final String INTRODUCTION = """
            # HTTP API reference

            <!-- Generated from openapi.yaml by HttpApiPageTest. Do not edit this page. -->

            This page lists every endpoint under `/registry/v1`, `/config/v1`, `/cluster/v1` and `/auth/v1`.
            """;

    private final StringBuilder page = new StringBuilder(INTRODUCTION);
    private final JsonNode api;

    private record Endpoint(String request, JsonNode pathItem, JsonNode operation) {}

    HttpApiPageTest() throws IOException {
        Object yaml = new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(SOURCE));
        api = new ObjectMapper().valueToTree(yaml);
    }

    @Test
    void the_reference_page_matches_the_openapi_description() throws IOException {
        paragraph(description(api.get("info")));
        api.get("tags").forEach(this::group);
        errors(api.at("/components/responses/Problem"));
        paragraph("## Schemas");
        api.at("/components/schemas").properties().forEach(entry -> schema(entry.getKey(), entry.getValue()));
        Files.writeString(EXPECTED, page);

        assertThat(PAGE).as("to update the page, copy %s", EXPECTED).hasSameTextualContentAs(EXPECTED);
    }

    @Test
    void every_endpoint_belongs_to_one_declared_group() {
        List<String> groups = api.get("tags").findValuesAsText("name");

        assertThat(endpoints()).allSatisfy(endpoint -> {
            assertThat(endpoint.operation().path("tags").size()).isEqualTo(1);
            assertThat(endpoint.operation().at("/tags/0").asText()).isIn(groups);
        });
    }

    private List<Endpoint> endpoints() {
        List<Endpoint> endpoints = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : api.get("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                if (!method.getKey().equals("parameters")) {
                    String request = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                    endpoints.add(new Endpoint(request, path.getValue(), method.getValue()));
                }
            }
        }
        return endpoints;
    }

    private void group(JsonNode tag) {
        paragraph("## " + tag.get("name").asText());
        paragraph(description(tag));
        endpoints().stream()
                .filter(endpoint -> endpoint.operation().at("/tags/0").equals(tag.get("name")))
                .forEach(this::endpoint);
    }

    private void endpoint(Endpoint endpoint) {
        JsonNode operation = endpoint.operation();
        paragraph("### " + operation.get("summary").asText());
        paragraph(code(endpoint.request()));
        if (operation.has("description")) {
            paragraph(description(operation));
        }
        parameters(endpoint);
        if (operation.has("requestBody")) {
            JsonNode body = operation.get("requestBody");
            paragraph("**Request body** (" + content(body) + "): " + description(body));
        }
        header("Status", "Body", "Description");
        operation.get("responses").properties().stream()
                .filter(response -> !response.getKey().equals("default"))
                .forEach(response ->
                        row(response.getKey(), content(response.getValue()), description(response.getValue())));
    }

    private void parameters(Endpoint endpoint) {
        List<JsonNode> parameters = Stream.of(endpoint.pathItem(), endpoint.operation())
                .flatMap(owner -> owner.path("parameters").valueStream())
                .map(one -> one.has("$ref") ? api.at(one.get("$ref").asText().substring(1)) : one)
                .toList();
        if (!parameters.isEmpty()) {
            header("Parameter", "In", "Type", "Description");
        }
        for (JsonNode parameter : parameters) {
            row(
                    label(
                            parameter.get("name").asText(),
                            parameter.path("required").asBoolean()),
                    parameter.get("in").asText(),
                    type(parameter.get("schema")),
                    description(parameter));
        }
    }

    private void errors(JsonNode problem) {
        paragraph("## Errors");
        paragraph("Every endpoint can return an error response. See also [Errors and retries](errors.md).");
        paragraph(description(problem));
        header("Header", "Description");
        problem.get("headers").properties().forEach(one -> row(code(one.getKey()), description(one.getValue())));
    }

    private void schema(String name, JsonNode schema) {
        paragraph("### " + name);
        paragraph(description(schema));
        if (schema.has("properties")) {
            header("Field", "Type", "Description");
            fields("", schema);
        } else {
            paragraph("Values: " + type(schema) + ".");
        }
    }

    private void fields(String prefix, JsonNode schema) {
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            String name = prefix + field.getKey();
            boolean isRequired =
                    schema.path("required").valueStream().map(JsonNode::asText).anyMatch(field.getKey()::equals);
            row(label(name, isRequired), type(field.getValue()), description(field.getValue()));
            fields(name + "[].", field.getValue().path("items"));
        }
    }

    /** Lists the media types of a body, and names the schema instead where there is one. */
    private static String content(JsonNode body) {
        return body.path("content").properties().stream()
                .map(media -> media.getValue().get("schema").has("$ref")
                        ? type(media.getValue().get("schema"))
                        : code(media.getKey()))
                .collect(Collectors.joining(" or "));
    }

    private static String type(JsonNode schema) {
        if (schema.has("allOf")) {
            return type(schema.at("/allOf/0"));
        }
        if (schema.has("$ref")) {
            String name = schema.get("$ref").asText().replaceFirst(".*/", "");
            return "[" + name + "](#" + name.toLowerCase(Locale.ROOT) + ")";
        }
        if (schema.has("enum")) {
            return schema.get("enum")
                    .valueStream()
                    .map(one -> code(one.asText()))
                    .collect(Collectors.joining(", "));
        }
        return schema.has("items")
                ? "array of " + type(schema.get("items"))
                : schema.get("type").asText();
    }

    private static String description(JsonNode item) {
        String text = item.path("description").asText();
        assertThat(text).as("the description of %s", item).endsWith(".");
        return text;
    }

    private static String label(String name, boolean isRequired) {
        return code(name) + (isRequired ? " (required)" : "");
    }

    private static String code(String text) {
        return "`" + text + "`";
    }

    private void paragraph(String text) {
        page.append('\n').append(text).append('\n');
    }

    private void header(String... titles) {
        page.append('\n');
        row(titles);
        page.append("|---".repeat(titles.length)).append("|\n");
    }

    private void row(String... cells) {
        page.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }
}
