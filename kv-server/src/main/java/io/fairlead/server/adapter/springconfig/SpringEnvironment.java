package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.service.configcenter.DocumentId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The applications and profiles whose properties a client requests.
 *
 * @param applications the application names; later ones take precedence
 * @param profiles the active profiles; later ones take precedence
 * @param namespace the namespace of the documents
 */
record SpringEnvironment(List<String> applications, List<String> profiles, String namespace) {
    /** The name of the documents that all applications share. */
    private static final String SHARED_APPLICATION = "application";

    /** File extensions in Spring Boot's order; earlier ones take precedence. */
    private static final List<String> EXTENSIONS = List.of(".properties", ".yml", ".yaml");

    /** Parses the comma-separated applications and profiles of a request. */
    static SpringEnvironment parse(String applications, String profiles, String namespace) {
        return new SpringEnvironment(
                split(applications, SpringLimits.APPLICATIONS), split(profiles, SpringLimits.PROFILES), namespace);
    }

    /** A repeated name takes its last position, which has the highest precedence. */
    private static List<String> split(String names, Limit limit) {
        Set<String> distinct = new LinkedHashSet<>();
        for (String name : names.split(",", -1)) {
            distinct.remove(name);
            distinct.add(name);
            limit.check(distinct.size());
        }
        return List.copyOf(distinct);
    }

    /**
     * The candidate documents, highest precedence first. Profile-specific documents override those without a profile,
     * and within each profile an application's own documents override the shared ones.
     */
    List<DocumentId> documents() {
        Set<String> names = new LinkedHashSet<>(List.of(SHARED_APPLICATION));
        names.addAll(applications);
        return documentsOf(names, profiles);
    }

    /** The candidates without the shared documents, unless only those are requested. */
    List<DocumentId> ownDocuments() {
        return documentsOf(ownNames(), profiles);
    }

    /** Those of {@link #ownDocuments} that apply to every profile. */
    List<DocumentId> ownDocumentsWithoutProfile() {
        return documentsOf(ownNames(), List.of());
    }

    private List<String> ownNames() {
        List<String> own = applications.stream()
                .filter(name -> !name.equals(SHARED_APPLICATION))
                .toList();
        return own.isEmpty() ? applications : own;
    }

    private List<DocumentId> documentsOf(Collection<String> names, List<String> active) {
        List<String> suffixes = new ArrayList<>(List.of(""));
        active.forEach(profile -> suffixes.add("-" + profile));
        Set<DocumentId> documents = new LinkedHashSet<>();
        for (String suffix : reversed(suffixes)) {
            for (String name : reversed(names)) {
                for (String extension : EXTENSIONS) {
                    documents.add(new DocumentId(namespace, DocumentId.DEFAULT_GROUP, name + suffix + extension));
                }
            }
        }
        return List.copyOf(documents);
    }

    private static List<String> reversed(Collection<String> names) {
        List<String> reversed = new ArrayList<>(names);
        Collections.reverse(reversed);
        return reversed;
    }
}
