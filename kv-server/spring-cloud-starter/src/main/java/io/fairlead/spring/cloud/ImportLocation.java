package io.fairlead.spring.cloud;

import io.fairlead.client.ClientBuilder;
import io.fairlead.client.Name;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** One {@code fairlead:} location of {@code spring.config.import}, and the documents that it stands for. */
final class ImportLocation extends ConfigDataResource {
    static final String PREFIX = "fairlead:";

    /** From lowest to highest precedence, as for files. */
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");

    private final String text;
    private final boolean isOptional;
    private final FairleadCloudProperties properties;
    private final boolean namesDocument;
    private final Binder binder;
    /** From lowest to highest precedence. */
    private final Map<Name, Kind> documents = new LinkedHashMap<>();

    enum Kind {
        /** Configures all applications. */
        SHARED,
        /** Is named by the location, or after the application. */
        OWN,
        /** Belongs to a profile, and overrides the application's own files of that profile. */
        PROFILE
    }

    /** Imports nothing. Spring Boot requires a resource for each mandatory location. */
    static ImportLocation skipped(ConfigDataLocation location) {
        Binder disabled = new Binder(
                new MapConfigurationPropertySource(Map.of(FairleadCloudProperties.PREFIX + ".enabled", false)));
        return new ImportLocation(location, FairleadCloudProperties.bind(disabled), disabled, List.of());
    }

    ImportLocation(
            ConfigDataLocation location, FairleadCloudProperties properties, Binder binder, List<String> profiles) {
        super(location.isOptional());
        this.text = location.getValue();
        this.isOptional = location.isOptional();
        this.properties = properties;
        this.binder = binder;
        String[] parts = (properties.enabled() ? location.getNonPrefixedValue(PREFIX) : "").split("\\?", 2);
        Map<String, String> scope =
                new HashMap<>(Map.of("namespace", properties.namespace(), "group", properties.group()));
        for (String parameter : parts.length > 1 ? parts[1].split("&", -1) : new String[0]) {
            String[] pair = parameter.split("=", 2);
            if (pair.length < 2 || scope.replace(pair[0], URLDecoder.decode(pair[1], StandardCharsets.UTF_8)) == null) {
                throw invalid("'" + parameter + "' must be namespace=NAME or group=NAME");
            }
        }
        String document = parts[0].strip();
        if (document.startsWith("//") || document.contains("://")) {
            throw invalid(
                    "it names a document; put the addresses into " + FairleadCloudProperties.PREFIX + ".endpoints");
        }
        this.namesDocument = !document.isEmpty();
        Function<String, Name> inScope =
                name -> new Name(scope.getOrDefault("namespace", ""), scope.getOrDefault("group", ""), name);
        int dot = document.lastIndexOf('.') > 0 ? document.lastIndexOf('.') : document.length();
        List<String> bases = namesDocument
                ? List.of(document.substring(0, dot))
                : List.of("application", ClientFactory.applicationName(binder));
        List<String> extensions = namesDocument ? List.of(document.substring(dot)) : EXTENSIONS;
        for (int i = 0; i < bases.size(); i++) {
            for (String extension : extensions) {
                documents.put(inScope.apply(bases.get(i) + extension), i == bases.size() - 1 ? Kind.OWN : Kind.SHARED);
            }
        }
        for (String profile : profiles) {
            for (String base : bases) {
                extensions.forEach(
                        extension -> documents.put(inScope.apply(base + "-" + profile + extension), Kind.PROFILE));
            }
        }
    }

    private IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException("invalid import '" + text + "': " + reason);
    }

    Map<Name, Kind> documents() {
        return documents;
    }

    /** Whether the application starts without these documents. */
    boolean mayBeMissing() {
        return isOptional;
    }

    FairleadCloudProperties properties() {
        return properties;
    }

    /** Whether the location names its own {@code namespace} or {@code group}. */
    boolean sets(String parameter) {
        return text.contains("?" + parameter + "=") || text.contains("&" + parameter + "=");
    }

    boolean namesDocument() {
        return namesDocument;
    }

    ClientBuilder client() {
        return ClientFactory.builder(properties, binder);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ImportLocation location && location.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
