package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the manual's links and page structure, and that its code samples are compiled or run by tests. */
class ManualPagesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern BLOCK = Pattern.compile("(?m)^```(\\w*)\n(.*?)^```", Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("\\[[^]\\n]*]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final int MAX_WRITTEN_WORDS = 70_000;

    /** An abbreviated or full hash. It needs a digit and a letter, so that numbers and words do not match. */
    private static final Pattern COMMIT_HASH =
            Pattern.compile("(?<![\\w~])(?=[a-f]*\\d)(?=\\d*[a-f])(?:[0-9a-f]{7,12}|[0-9a-f]{40})\\b");

    private static final List<String> GENERATED_SERVER_PAGES =
            List.of("reference/flags.md", "reference/http-api.md", "reference/limits.md", "reference/metrics.md");
    private static final List<String> GENERATED_LIBRARY_PAGES = List.of("library/settings.md", "library/metrics.md");

    /** Pages whose shell commands are run by {@link ManualsTest}. */
    private static final Set<String> TESTED_PAGES = Set.of(
            "docs/compatibility/consul.md",
            "docs/compatibility/eureka.md",
            "docs/compatibility/nacos.md",
            "docs/compatibility/zookeeper.md",
            "docs/config/environments.md",
            "docs/config/git.md",
            "docs/config/publishing.md",
            "docs/config/spring-boot.md",
            "docs/config/without-a-quorum.md",
            "docs/discovery/dns.md",
            "docs/discovery/events.md",
            "docs/discovery/health-checks.md",
            "docs/discovery/lookup.md",
            "docs/discovery/overrides.md",
            "docs/discovery/registration.md",
            "docs/examples/resilience/README.md",
            "docs/start/quick-start.md",
            "docs/library/transport-and-storage.md");

    /** Pages whose shell commands no JUnit test runs, each with the reason. */
    private static final Set<String> EXEMPT_PAGES = Set.of(
            // CI runs the quick start and the build.
            "README.md",
            // This translation has the same commands as README.md.
            "README.zh-CN.md",
            // The commands need a container runtime; ContainersIT tests the image.
            "docs/deployment/docker.md",
            // The commands need a Kubernetes cluster; .ci/packages checks the chart.
            "docs/deployment/kubernetes.md",
            // The example needs two language runtimes, and its services keep running until they are upgraded.
            "docs/examples/graceful-upgrade/README.md");

    private static List<Path> listMarkdownPages() throws IOException {
        try (Stream<Path> files = sourceFiles(ROOT.resolve("docs"))) {
            List<Path> pages = new ArrayList<>(
                    files.filter(file -> file.toString().endsWith(".md")).toList());
            pages.add(ROOT.resolve("README.md"));
            pages.add(ROOT.resolve("CONTRIBUTING.md"));
            pages.add(ROOT.resolve("CHANGELOG.md"));
            pages.add(ROOT.resolve("README.zh-CN.md"));
            pages.add(ROOT.resolve("SECURITY.md"));
            return pages;
        }
    }

    /** Lists the files below a path. It does not enter build output, which other modules change at the same time. */
    private static Stream<Path> sourceFiles(Path path) {
        if (Stream.of("target", "node_modules", ".git").anyMatch(path::endsWith)) {
            return Stream.empty();
        }
        String[] names = Files.isSymbolicLink(path) ? null : path.toFile().list();
        return names == null ? Stream.of(path) : Stream.of(names).flatMap(name -> sourceFiles(path.resolve(name)));
    }

    private static List<String> extractCodeBlocks(Path page, String language) throws IOException {
        return BLOCK.matcher(Files.readString(page))
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    @Test
    void relative_links_and_anchors_resolve() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : listMarkdownPages()) {
            String text = BLOCK.matcher(Files.readString(page)).replaceAll("");
            LINK.matcher(text)
                    .results()
                    .map(link -> link.group(1))
                    .filter(target -> !target.contains("://") && !isValidLink(page, target))
                    .forEach(target -> broken.add(ROOT.relativize(page) + ": " + target));
        }
        assertThat(broken).isEmpty();
    }

    /** Counts as {@code wc -w} does, with code and tables, and for both common meanings of "the written manual". */
    @Test
    void manual_stays_below_its_word_limit() throws IOException {
        long inDocs = 0;
        long withRootPages = 0;
        for (Path page : listMarkdownPages()) {
            if (GENERATED_SERVER_PAGES.stream().anyMatch(page::endsWith)) {
                continue;
            }
            long words = WORD.matcher(Files.readString(page)).results().count();
            if (page.startsWith(ROOT.resolve("docs"))) {
                inDocs += words;
            }
            if (GENERATED_LIBRARY_PAGES.stream().noneMatch(page::endsWith)) {
                withRootPages += words;
            }
        }
        assertThat(inDocs).as("words in docs, without the appendix").isLessThan(MAX_WRITTEN_WORDS);
        assertThat(withRootPages)
                .as("words in all pages that are not generated")
                .isLessThan(MAX_WRITTEN_WORDS);
    }

    @Test
    void commit_hashes_appear_only_in_the_table_of_builds() throws IOException {
        List<String> misplaced = new ArrayList<>();
        for (Path page : listMarkdownPages()) {
            Files.readAllLines(page).stream()
                    .filter(line -> !(page.endsWith("reference/versioning.md") && line.startsWith("|")))
                    .flatMap(line -> COMMIT_HASH.matcher(line).results())
                    .forEach(hash -> misplaced.add(ROOT.relativize(page) + ": " + hash.group()));
        }
        assertThat(misplaced).as("name a build by its feature level").isEmpty();
    }

    @Test
    void every_protocol_page_has_the_same_four_sections() throws IOException {
        List<Path> others = Stream.of("config/spring-boot.md", "discovery/dns.md", "discovery/xds.md")
                .map(ROOT.resolve("docs")::resolve)
                .toList();
        for (Path page : listMarkdownPages()) {
            if (others.contains(page)
                    || (page.getParent().endsWith("compatibility")
                            && !page.endsWith("integrations.md")
                            && !page.endsWith("migration.md"))) {
                assertThat(Files.readAllLines(page).stream().filter(line -> line.startsWith("## ")))
                        .as(page.toString())
                        .containsExactly("## Connect", "## Supported", "## Differences", "## Migration");
            }
        }
    }

    private static boolean isValidLink(Path page, String target) {
        int anchor = target.indexOf('#');
        Path file = anchor == 0
                ? page
                : page.resolveSibling(anchor < 0 ? target : target.substring(0, anchor))
                        .normalize();
        return Files.exists(file) && (anchor < 0 || headingAnchorsOf(file).contains(target.substring(anchor + 1)));
    }

    /** Returns the anchors that GitHub generates for a file's headings. */
    private static Set<String> headingAnchorsOf(Path file) {
        try {
            return HEADING.matcher(Files.readString(file))
                    .results()
                    .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                    .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void java_snippets_are_excerpts_of_compiled_sources() throws IOException {
        List<String> sources = new ArrayList<>();
        try (Stream<Path> files = sourceFiles(ROOT)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                    .filter(path -> path.toString().contains("/src/"))
                    .toList()) {
                sources.add(removeWhitespace(Files.readString(file)));
            }
        }
        for (Path page : listMarkdownPages()) {
            for (String snippet : extractCodeBlocks(page, "java")) {
                String excerpt = removeWhitespace(snippet);
                assertThat(sources.stream().anyMatch(source -> source.contains(excerpt)))
                        .as("%s: a source file must contain%n%s", page, snippet)
                        .isTrue();
            }
        }
    }

    private static String removeWhitespace(String snippet) {
        return snippet.replaceAll("\\s+", "");
    }

    @Test
    void every_page_with_shell_commands_is_tested_or_exempt() throws IOException {
        for (Path page : listMarkdownPages()) {
            Path script = PageScriptsTest.scriptOf(
                    ROOT.resolve("docs").relativize(page).toString());
            if (!extractCodeBlocks(page, "sh").isEmpty() && !Files.exists(script)) {
                assertThat(TESTED_PAGES.contains(ROOT.relativize(page).toString())
                                || EXEMPT_PAGES.contains(ROOT.relativize(page).toString()))
                        .as("%s: add %s to run its commands", page, script)
                        .isTrue();
            }
        }
    }
}
