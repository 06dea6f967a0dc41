package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Metric;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.SessionConfig;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of the library's reference pages from the Javadoc and the actual default values, and fails if a
 * page differs. The expected page is written to {@code target/}, so that it can be copied over the outdated one.
 */
class LibraryReferenceTest {
    private static final Path PAGES = Path.of("../docs/library");
    private static final Path CORE = Path.of("../raft-core/src/main/java");
    private static final Path NETTY = Path.of("src/main/java");

    private static final Pattern DOCUMENTED_METHOD =
            Pattern.compile("/\\*\\*((?:[^*]++|\\*(?!/))*+)\\*/\\s*public [\\w<>]+ (\\w+)\\(");
    private static final Pattern PARAMETER = Pattern.compile("@param (\\w+) (.*?)(?= @param | @return |$)");
    private static final Pattern DEFAULT = Pattern.compile("(.*)[;.] (?i:the default is|the default|by default,) (.*)");
    private static final Pattern LITERAL = Pattern.compile("\\d.*|true|false");

    @Test
    void settings_page_lists_every_setting_with_its_default() throws Exception {
        NettyTransportConfig transport =
                NettyTransportConfig.builder(1, 1, "127.0.0.1:0").build();
        assertDocPageIsUpToDate(
                "settings.md",
                Map.of(
                        "RaftNode", renderNodeSettingsTable(),
                        "RaftConfig", renderConfigTable(CORE, RaftConfig.defaults(), RaftConfig.Builder.class),
                        "NettyTransportConfig", renderConfigTable(NETTY, transport, NettyTransportConfig.Builder.class),
                        "SessionConfig",
                                renderConfigTable(
                                        CORE, SessionConfig.of(ResultCodec.LONG), SessionConfig.Builder.class)));
    }

    @Test
    void metrics_page_lists_every_metric() throws IOException {
        StringBuilder table = new StringBuilder(markdownTableHeader("Metric", "Kind", "Unit", "Description"));
        for (Metric metric : Metric.values()) {
            table.append(markdownTableRow(
                    asInlineCode(metric.name()), lowercase(metric.kind()), lowercase(metric.unit()), metric.help()));
        }
        assertDocPageIsUpToDate("metrics.md", Map.of("Metric", table.toString()));
    }

    private static void assertDocPageIsUpToDate(String name, Map<String, String> tables) throws IOException {
        String actual = Files.readString(PAGES.resolve(name)).replace("\r\n", "\n");
        String expected = actual;
        for (Map.Entry<String, String> table : tables.entrySet()) {
            String marker = "<!-- generated: " + table.getKey() + " -->\n";
            assertThat(expected).contains(marker);
            int start = expected.indexOf(marker) + marker.length();
            expected = expected.substring(0, start) + "\n" + table.getValue() + "\n"
                    + expected.substring(expected.indexOf("<!-- end -->", start));
        }
        Path generated = Files.createDirectories(Path.of("target")).resolve(name);
        Files.writeString(generated, expected);
        assertThat(actual)
                .as("docs/library/%s is out of date; replace it with %s", name, generated.toAbsolutePath())
                .isEqualTo(expected);
    }

    /**
     * Renders the Markdown table of the node's settings. The node has no getters for them, so the defaults come from
     * the Javadoc.
     */
    private static String renderNodeSettingsTable() throws IOException {
        StringBuilder table = new StringBuilder(markdownTableHeader("Setting", "Description and default", "Argument"));
        for (Javadoc setter : findSetterJavadocs(parseMethodJavadocs(CORE, RaftNode.class), RaftNode.Builder.class)) {
            String argument = setter.parseParamTags().stream()
                    .map(parameter -> toSentence(parameter.group(2)))
                    .findFirst()
                    .orElse("None.");
            table.append(markdownTableRow(asInlineCode(setter.method()), setter.description(), argument));
        }
        return table.toString();
    }

    private static String renderConfigTable(Path sources, Object defaults, Class<?> builder)
            throws IOException, ReflectiveOperationException {
        List<Javadoc> javadocs = parseMethodJavadocs(sources, defaults.getClass());
        StringBuilder table = new StringBuilder(markdownTableHeader("Setting", "Default", "Values", "Description"));
        for (Javadoc setter : findSetterJavadocs(javadocs, builder)) {
            for (MatchResult parameter : setter.parseParamTags()) {
                String name = parameter.group(1);
                Javadoc getter = javadocs.stream()
                        .filter(javadoc -> javadoc.method().equals(name))
                        .findFirst()
                        .orElseThrow();
                Object value = defaults.getClass().getMethod(name).invoke(defaults);
                Matcher text = DEFAULT.matcher(parameter.group(2));
                boolean statesDefault = text.matches();
                assertThat(statesDefault || Optional.empty().equals(value))
                        .as("@param %s must end with '; the default is ...'", name)
                        .isTrue();
                table.append(markdownTableRow(
                        asInlineCode(name)
                                + (name.equals(setter.method())
                                        ? ""
                                        : " (set with " + asInlineCode(setter.method()) + ")"),
                        statesDefault ? formatDefaultValue(name, value, text.group(2)) : "none",
                        toSentence(statesDefault ? text.group(1) : parameter.group(2)),
                        getter.description()));
            }
        }
        return table.toString();
    }

    /**
     * Returns the actual default value. The Javadoc's description of it is included unless that is just a number or
     * boolean.
     */
    private static String formatDefaultValue(String name, Object value, String documented) {
        if (documented.contains("heap")) {
            return documented; // The actual value depends on the machine.
        }
        String actual;
        if (value instanceof Duration duration) {
            actual = duration.toMillisPart() == 0 ? duration.toSeconds() + " s" : duration.toMillis() + " ms";
        } else if (value instanceof Number number) {
            long count = number.longValue();
            actual = name.contains("Bytes") && count % (1 << 20) == 0
                    ? (count >> 20) + " MiB"
                    : String.format(Locale.ROOT, "%,d", count);
        } else if (value instanceof Boolean) {
            actual = value.toString();
        } else {
            return documented;
        }
        return LITERAL.matcher(documented).matches() ? actual : actual + " (" + documented + ")";
    }

    /** Returns the Javadoc of the builder's setters, and checks that none is missing. */
    private static List<Javadoc> findSetterJavadocs(List<Javadoc> javadocs, Class<?> builder) {
        List<Javadoc> setters = javadocs.stream()
                .filter(javadoc -> javadoc.text().endsWith("@return this builder"))
                .toList();
        assertThat(setters.stream().map(Javadoc::method))
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(builder.getMethods())
                        .filter(method -> method.getReturnType() == builder)
                        .filter(method -> !method.isAnnotationPresent(Deprecated.class))
                        .map(Method::getName)
                        .toList());
        return setters;
    }

    private static List<Javadoc> parseMethodJavadocs(Path sources, Class<?> type) throws IOException {
        String source = Files.readString(sources.resolve(type.getName().replace('.', '/') + ".java"));
        return DOCUMENTED_METHOD
                .matcher(source)
                .results()
                .map(match -> new Javadoc(match.group(2), toMarkdown(match.group(1))))
                .toList();
    }

    private static String toMarkdown(String comment) {
        return comment.replaceAll("(?m)^\\s*\\*|<p>", " ")
                .replaceAll("\\s+", " ")
                .replaceAll("\\{@(?:code|link) #?([^}]*)}", "`$1`")
                .replaceAll("\\{@linkplain \\S+ ([^}]*)}", "$1")
                .replaceAll("(\\w)#(\\w)", "$1.$2")
                .replaceAll("\\{@return ([^}]*)}", "$1.")
                .strip();
    }

    private record Javadoc(String method, String text) {
        String description() {
            return toSentence(text.replaceFirst(" @(param|return) .*", ""));
        }

        List<MatchResult> parseParamTags() {
            return PARAMETER.matcher(text).results().toList();
        }
    }

    private static String toSentence(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + (text.endsWith(".") ? "" : ".");
    }

    private static String markdownTableHeader(String... columns) {
        return markdownTableRow(columns) + "|---".repeat(columns.length) + "|\n";
    }

    private static String markdownTableRow(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String asInlineCode(String name) {
        return "`" + name + "`";
    }

    private static String lowercase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
