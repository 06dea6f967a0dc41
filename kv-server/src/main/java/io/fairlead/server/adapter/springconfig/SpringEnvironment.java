package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.limits.Limit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The applications and profiles whose properties a client requests.
 *
 * @param applications the application names; later ones take precedence
 * @param profiles the requested profiles; later ones take precedence
 */
record SpringEnvironment(List<String> applications, List<String> profiles) {
    /** The name of the documents that all applications share. */
    private static final String SHARED_APPLICATION = "application";

    /** Parses the comma-separated applications and profiles of a request. */
    static SpringEnvironment parse(String applications, String profiles) {
        SpringEnvironment parsed = new SpringEnvironment(
                split(unescape(applications), SpringLimits.APPLICATIONS), split(profiles, SpringLimits.PROFILES));
        long namesPerProfile = ImportedFile.inDirectory("", parsed.names(), "").size();
        SpringLimits.DOCUMENTS.check(namesPerProfile * (parsed.profiles.size() + 1));
        return parsed;
    }

    /** Clients write a slash in an application name or a label as {@code (_)}. */
    static String unescape(String name) {
        return name.replace("(_)", "/");
    }

    /** A repeated name keeps its first position. */
    static List<String> split(String names, Limit limit) {
        Set<String> distinct = new LinkedHashSet<>();
        for (String name : names.split(",", -1)) {
            if (!name.isBlank()) {
                distinct.add(name.strip());
                limit.check(distinct.size());
            }
        }
        return distinct.isEmpty() ? List.of(names) : List.copyOf(distinct);
    }

    /** The shared name and the applications; later ones take precedence. */
    List<String> names() {
        return Stream.concat(Stream.of(SHARED_APPLICATION), applications.stream())
                .distinct()
                .toList();
    }

    /** The documents to read first. They can name further documents and profiles. */
    List<String> documents() {
        return documentsOf(names(), profiles);
    }

    /** The candidates without the shared documents, unless only those are requested. */
    List<String> ownDocuments() {
        return documentsOf(ownNames(), profiles);
    }

    /** Those of {@link #ownDocuments} that apply to every profile. */
    List<String> ownDocumentsWithoutProfile() {
        return documentsOf(ownNames(), List.of());
    }

    private List<String> ownNames() {
        List<String> own = applications.stream()
                .filter(name -> !name.equals(SHARED_APPLICATION))
                .toList();
        return own.isEmpty() ? applications : own;
    }

    private static List<String> documentsOf(List<String> names, List<String> active) {
        return Stream.concat(Stream.of(""), active.stream())
                .flatMap(profile -> ImportedFile.inDirectory("", names, profile).stream())
                .map(ImportedFile::name)
                .toList();
    }

    /** The names under which a plain file is looked up. Here the first profile takes precedence, as in Config Server. */
    List<String> variantsOf(String file) {
        int dot = file.lastIndexOf('.');
        int end = dot > file.lastIndexOf('/') ? dot : file.length();
        return Stream.concat(profiles.stream(), Stream.of("default"))
                .map(profile ->
                        profile.equals("default") ? file : file.substring(0, end) + "-" + profile + file.substring(end))
                .toList();
    }
}
