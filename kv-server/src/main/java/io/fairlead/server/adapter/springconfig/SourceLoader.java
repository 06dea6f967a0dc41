package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects and orders the property sources of one namespace by Spring Boot's rules. The parts of the documents form a
 * tree, in which what is imported overrides its importer. The tree grows in three passes, because the parts without
 * conditions determine the cloud platform, and those without a profile condition determine the profiles.
 *
 * <p>Where Spring Boot refuses a directive, this adds a warning, so that stored documents stay readable.
 *
 * <p><b>Threads:</b> one.
 */
final class SourceLoader {
    private static final String OPTIONAL = "optional:";

    private final SpringEnvironment request;
    private final String namespace;
    private final Documents documents;
    private final ExpansionMeter meter;
    private final Warnings warnings;
    private final Set<String> loaded = new HashSet<>();
    private final Part root;
    private @Nullable String platform;
    private @Nullable List<String> profiles;

    interface Documents {
        /** Returns null if there is no such document. */
        @Nullable DocumentVersion find(ImportedFile file);
    }

    private final class Part {
        final ImportedFile file;
        final PropertySource properties;
        final Directives directives;

        /** What this part imports, highest precedence first, from before and after the profiles are known. */
        final List<Part> early = new ArrayList<>();

        final List<Part> late = new ArrayList<>();
        List<String> onProfile;
        List<String> onPlatform;
        List<String> imports = List.of();
        boolean isResolved;
        boolean isPromoted;

        Part(ImportedFile file, PropertySource properties) {
            this.file = file;
            this.properties = properties;
            this.directives = new Directives(properties.source(), meter);
            this.onProfile = directives.get(profileCondition(), text -> text);
            this.onPlatform = directives.get(Directives.ON_PLATFORM, text -> text);
        }

        boolean isActive() {
            List<String> active = profiles;
            // Each placeholder can evaluate the conditions again.
            onPlatform.forEach(one -> meter.addText(one.length()));
            onProfile.forEach(one -> meter.addText(one.length()));
            try {
                return onPlatform.stream()
                                .allMatch(one -> CloudPlatform.parse(one).equals(platform))
                        && (onProfile.isEmpty()
                                || (active != null
                                        && onProfile.stream()
                                                .anyMatch(one -> ProfileExpression.matches(one, active, this::warn))));
            } catch (IllegalArgumentException e) {
                warn(e.getMessage() + "; the part is skipped");
                return false;
            }
        }

        /** Spring Boot 2.3 had another name for the condition. */
        String profileCondition() {
            return directives.has(Directives.ON_PROFILE) ? Directives.ON_PROFILE : Directives.LEGACY_PROFILES;
        }

        /** Whether a property of this part may control what is loaded. */
        boolean provides(String property) {
            boolean isActive = isActive();
            if (!isActive) {
                warn(property + " does not control what is loaded; move it to a part without conditions");
            }
            return isActive;
        }

        void warn(String problem) {
            warnings.add(properties.name() + ": " + problem);
        }

        List<String> get(String directive) {
            return directives.get(directive, this::resolve);
        }

        String resolve(String text) {
            return new Placeholders(name -> lookUp(name, this), meter, this::warn).resolve(text);
        }
    }

    SourceLoader(
            SpringEnvironment request, String namespace, Documents documents, ExpansionMeter meter, Warnings warnings) {
        this.warnings = warnings;
        this.request = request;
        this.namespace = namespace;
        this.documents = documents;
        this.meter = meter;
        this.root = new Part(
                new ImportedFile("", "", false, false), new PropertySource("", Map.of(Directives.IMPORT, "./")));
    }

    /** Visits the active sources, highest precedence first, each with the name of its document. */
    void load(BiConsumer<String, PropertySource> visitor) {
        expand(root, 0);
        platform = findPlatform();
        expand(root, 0);
        profiles = findProfiles();
        expand(root, 0);
        parts().stream().filter(Part::isActive).forEach(part -> visitor.accept(part.file.name(), part.properties));
    }

    /** All parts, highest precedence first. */
    private List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        collectImports(root, parts);
        return parts;
    }

    private static void collectImports(Part importer, List<Part> into) {
        for (List<Part> imported : List.of(importer.late, importer.early)) {
            for (Part part : imported) {
                collectImports(part, into);
                into.add(part);
            }
        }
    }

    private void expand(Part part, int depth) {
        SpringLimits.IMPORT_DEPTH.check(depth);
        part.early.forEach(imported -> expand(imported, depth + 1));
        if (!part.isResolved) {
            part.onProfile = part.get(part.profileCondition());
            part.onPlatform = part.get(Directives.ON_PLATFORM);
            part.imports = part.get(Directives.IMPORT);
            part.isResolved = true;
        }
        if (part.imports.isEmpty() || !part.isActive()) {
            return;
        }
        List<Part> added = read(filesImportedBy(part));
        if (profiles == null) {
            part.early.addAll(added);
        } else {
            part.early.forEach(imported -> promoteProfileVariants(imported, part));
            part.late.addAll(added);
        }
        added.forEach(imported -> expand(imported, depth + 1));
    }

    /** If {@code a.yml} imports {@code b.yml}, then {@code b-prod.yml} also overrides {@code a-prod.yml}. */
    private static void promoteProfileVariants(Part from, Part to) {
        Predicate<Part> isMoved = part -> part.file.isProfileSpecific() && !part.isPromoted;
        List<Part> moved = from.late.stream().filter(isMoved).toList();
        from.late.removeIf(isMoved);
        moved.forEach(part -> part.isPromoted = true);
        to.late.addAll(moved);
    }

    /** Lowest precedence first. Locations that semicolons join share one order of profiles. */
    private List<ImportedFile> filesImportedBy(Part part) {
        List<String> variants = new ArrayList<>(List.of(""));
        variants.addAll(profiles == null ? List.of() : profiles);
        List<ImportedFile> files = new ArrayList<>();
        for (String group : part.imports) {
            for (String profile : variants) {
                for (String location : group.split(";", SpringLimits.DOCUMENTS.maxInt())) {
                    boolean isOptional = location.startsWith(OPTIONAL);
                    meter.addText(location.length() + 1L);
                    try {
                        for (ImportedFile file : ImportedFile.at(
                                location.substring(isOptional ? OPTIONAL.length() : 0),
                                isOptional,
                                part.file.name(),
                                request.names(),
                                profile)) {
                            meter.addText(file.name().length());
                            files.add(file);
                        }
                    } catch (IllegalArgumentException e) {
                        part.warn("cannot import " + location + ": " + e.getMessage());
                    }
                    SpringLimits.DOCUMENTS.check(files.size());
                }
            }
        }
        return files;
    }

    /** Returns the parts of the documents that were not read before, highest precedence first. */
    private List<Part> read(List<ImportedFile> files) {
        List<Part> parts = new ArrayList<>();
        for (int i = files.size() - 1; i >= 0; i--) {
            ImportedFile file = files.get(i);
            DocumentVersion version = documents.find(file);
            if (version != null && loaded.add(file.name())) {
                List<PropertySource> sources =
                        PropertySource.parse(namespace, file.name(), file.extension(), version, meter, warnings);
                for (int j = sources.size() - 1; j >= 0; j--) {
                    parts.add(warnOfInvalidDirectives(new Part(file, sources.get(j))));
                }
            }
        }
        return parts;
    }

    private static Part warnOfInvalidDirectives(Part part) {
        if (part.directives.has(Directives.LEGACY_PROFILES)) {
            part.warn("spring.profiles is not valid since Spring Boot 2.4; replace it with " + Directives.ON_PROFILE);
        }
        for (String name : List.of(Directives.INCLUDE, Directives.ACTIVE, Directives.DEFAULT)) {
            if (part.file.isProfileSpecific() && part.directives.has(name)) {
                part.warn(name + " has no effect in the document of a profile; remove it, or use"
                        + " spring.profiles.group in a document without a profile");
            }
        }
        return part;
    }

    /** The value of a placeholder in a directive of {@code user}. */
    private @Nullable Object lookUp(String name, Part user) {
        Object found = name.equals(Directives.ACTIVE) ? String.join(",", request.profiles()) : null;
        List<Part> parts = parts();
        meter.addText(parts.size()); // Bounds the time that many placeholders in many parts take.
        for (Part part : parts) {
            Object value = part.properties.source().get(name);
            if (value != null && (part.equals(user) || part.provides(name)) && found == null) {
                found = value;
            }
        }
        return found;
    }

    private String findPlatform() {
        for (Part part : parts()) {
            for (String name : part.get(Directives.PLATFORM)) {
                try {
                    if (part.provides(Directives.PLATFORM)) {
                        return CloudPlatform.parse(name);
                    }
                } catch (IllegalArgumentException e) {
                    part.warn(String.valueOf(e.getMessage()));
                }
            }
        }
        return CloudPlatform.CURRENT;
    }

    /** The requested profiles, then the included ones. The members of a group follow it, whichever part defines it. */
    private List<String> findProfiles() {
        List<String> named = new ArrayList<>(request.profiles());
        Map<String, List<String>> groups = new HashMap<>();
        for (Part part : parts()) {
            if (part.directives.has(Directives.INCLUDE) && part.provides(Directives.INCLUDE)) {
                named.addAll(part.get(Directives.INCLUDE));
            }
            for (String group : part.directives.groups()) {
                groups.computeIfAbsent(group, absent -> part.directives.membersOf(group, part::resolve));
            }
        }
        Set<String> active = new LinkedHashSet<>();
        addWithMembers(named, groups, active);
        return List.copyOf(active);
    }

    private static void addWithMembers(List<String> names, Map<String, List<String>> groups, Set<String> active) {
        for (String name : names) {
            if (active.add(name)) {
                SpringLimits.PROFILES.check(active.size());
                addWithMembers(groups.getOrDefault(name, List.of()), groups, active);
            }
        }
    }
}
