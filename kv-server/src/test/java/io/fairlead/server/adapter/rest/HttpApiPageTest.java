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
    void reference_page_matches_the_openapi_description() throws IOException {
        appendParagraph(requireDescription(api.get("info")));
        api.get("tags").forEach(this::appendEndpointGroup);
        appendErrors(api.at("/components/responses/Problem"));
        appendParagraph("## Schemas");
        api.at("/components/schemas").properties().forEach(entry -> appendSchema(entry.getKey(), entry.getValue()));
        Files.writeString(EXPECTED, page);

        assertThat(PAGE).as("to update the page, copy %s", EXPECTED).hasSameTextualContentAs(EXPECTED);
    }

    @Test
    void every_endpoint_belongs_to_one_declared_group() {
        List<String> groups = api.get("tags").findValuesAsText("name");

        assertThat(listEndpoints()).allSatisfy(endpoint -> {
            assertThat(endpoint.operation().path("tags").size()).isEqualTo(1);
            assertThat(endpoint.operation().at("/tags/0").asText()).isIn(groups);
        });
    }

    @Test
    void every_operation_has_a_unique_id_and_typed_responses() {
        assertThat(listEndpoints())
                .extracting(endpoint -> endpoint.operation().path("operationId").asText())
                .doesNotHaveDuplicates()
                .allMatch(id -> id.matches("[a-z][A-Za-z]+"));
        for (Endpoint endpoint : listEndpoints()) {
            endpoint.operation()
                    .get("responses")
                    .forEachEntry((status, response) -> assertThat(status.matches("204|304|default")
                                    || response.path("content").findValue("schema") != null)
                            .as("%s has a schema for %s", endpoint.request(), status)
                            .isTrue());
        }
        assertObjectsAreTyped("", api);
    }

    /** An object is a map or a named schema, because generators make up poor names for inline ones. */
    private static void assertObjectsAreTyped(String path, JsonNode node) {
        if (node.path("type").asText().equals("object") && !node.has("additionalProperties")) {
            assertThat(path).matches("/components/schemas/[A-Za-z]+");
            assertThat(node.path("properties")).as(path).isNotEmpty();
        }
        node.forEachEntry((name, child) -> assertObjectsAreTyped(path + "/" + name, child));
    }

    private List<Endpoint> listEndpoints() {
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

    private void appendEndpointGroup(JsonNode tag) {
        appendParagraph("## " + tag.get("name").asText());
        appendParagraph(requireDescription(tag));
        listEndpoints().stream()
                .filter(endpoint -> endpoint.operation().at("/tags/0").equals(tag.get("name")))
                .forEach(this::appendEndpoint);
    }

    private void appendEndpoint(Endpoint endpoint) {
        JsonNode operation = endpoint.operation();
        appendParagraph("### " + operation.get("summary").asText());
        appendParagraph(formatAsCode(endpoint.request()) + " (operation "
                + formatAsCode(operation.path("operationId").asText()) + ")");
        if (operation.has("description")) {
            appendParagraph(requireDescription(operation));
        }
        appendParameters(endpoint);
        if (operation.has("requestBody")) {
            JsonNode body = operation.get("requestBody");
            appendParagraph("**Request body** (" + describeMediaTypes(body) + "): " + requireDescription(body));
        }
        appendTableHeader("Status", "Body", "Description");
        operation.get("responses").properties().stream()
                .filter(response -> !response.getKey().equals("default"))
                .forEach(response -> appendTableRow(
                        response.getKey(),
                        describeMediaTypes(response.getValue()),
                        requireDescription(response.getValue())));
    }

    private void appendParameters(Endpoint endpoint) {
        List<JsonNode> parameters = Stream.of(endpoint.pathItem(), endpoint.operation())
                .flatMap(owner -> owner.path("parameters").valueStream())
                .map(item -> item.has("$ref") ? api.at(item.get("$ref").asText().substring(1)) : item)
                .toList();
        if (!parameters.isEmpty()) {
            appendTableHeader("Parameter", "In", "Type", "Description");
        }
        for (JsonNode parameter : parameters) {
            appendTableRow(
                    formatLabel(
                            parameter.get("name").asText(),
                            parameter.path("required").asBoolean()),
                    parameter.get("in").asText(),
                    describeType(parameter.get("schema")),
                    requireDescription(parameter));
        }
    }

    private void appendErrors(JsonNode problem) {
        appendParagraph("## Errors");
        appendParagraph("Every endpoint can return an error response. See also [Errors and retries](errors.md).");
        appendParagraph(requireDescription(problem));
        appendTableHeader("Header", "Description");
        problem.get("headers")
                .properties()
                .forEach(item -> appendTableRow(formatAsCode(item.getKey()), requireDescription(item.getValue())));
    }

    private void appendSchema(String name, JsonNode schema) {
        appendParagraph("### " + name);
        if (schema.has("$ref")) {
            appendParagraph("An alias of " + describeType(schema) + ".");
            return;
        }
        appendParagraph(requireDescription(schema));
        if (schema.has("properties")) {
            appendTableHeader("Field", "Type", "Description");
            appendFields(schema);
        } else {
            appendParagraph("Values: " + describeType(schema) + ".");
        }
    }

    private void appendFields(JsonNode schema) {
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            String name = field.getKey();
            boolean isRequired =
                    schema.path("required").valueStream().map(JsonNode::asText).anyMatch(field.getKey()::equals);
            appendTableRow(
                    formatLabel(name, isRequired),
                    describeType(field.getValue()),
                    requireDescription(field.getValue()));
        }
    }

    /** Lists the media types of a body, and names the schema instead where there is one. */
    private static String describeMediaTypes(JsonNode body) {
        return body.path("content").properties().stream()
                .map(media -> media.getValue().get("schema").findValue("$ref") != null
                        ? describeType(media.getValue().get("schema"))
                        : formatAsCode(media.getKey()))
                .collect(Collectors.joining(" or "));
    }

    private static String describeType(JsonNode schema) {
        if (schema.has("allOf")) {
            return describeType(schema.at("/allOf/0"));
        }
        if (schema.has("$ref")) {
            String name = schema.get("$ref").asText().replaceFirst(".*/", "");
            return "[" + name + "](#" + name.toLowerCase(Locale.ROOT) + ")";
        }
        if (schema.has("enum")) {
            return schema.get("enum")
                    .valueStream()
                    .map(item -> formatAsCode(item.asText()))
                    .collect(Collectors.joining(", "));
        }
        return schema.has("items")
                ? "array of " + describeType(schema.get("items"))
                : schema.path("type").asText("any");
    }

    private static String requireDescription(JsonNode item) {
        String text = item.path("description").asText();
        assertThat(text).as("the description of %s", item).endsWith(".");
        return text;
    }

    private static String formatLabel(String name, boolean isRequired) {
        return formatAsCode(name) + (isRequired ? " (required)" : "");
    }

    private static String formatAsCode(String text) {
        return "`" + text + "`";
    }

    private void appendParagraph(String text) {
        page.append('\n').append(text).append('\n');
    }

    private void appendTableHeader(String... titles) {
        page.append('\n');
        appendTableRow(titles);
        page.append("|---".repeat(titles.length)).append("|\n");
    }

    private void appendTableRow(String... cells) {
        page.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }
}
