package io.fairlead.server.adapter.springconfig;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** The values of {@code on-cloud-platform}. Config Server compares them with the platform that it runs on itself. */
final class CloudPlatform {
    private static final String NONE = "none";

    /** Each platform with the environment variables that it sets, in Spring Boot's order. */
    private static final List<Map.Entry<String, Set<String>>> VARIABLES = List.of(
            Map.entry("cloudfoundry", Set.of("VCAP_APPLICATION")),
            Map.entry("heroku", Set.of("DYNO")),
            Map.entry("sap", Set.of("HC_LANDSCAPE")),
            Map.entry("nomad", Set.of("NOMAD_ALLOC_ID")),
            Map.entry("kubernetes", Set.of("KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT")),
            Map.entry("azureappservice", Set.of("WEBSITE_SITE_NAME", "WEBSITE_INSTANCE_ID")),
            Map.entry("awsecs", Set.of("ECS_CONTAINER_METADATA_URI_V4")));

    /** The platform of this member. */
    static final String CURRENT = VARIABLES.stream()
            .filter(platform -> System.getenv().keySet().containsAll(platform.getValue()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(NONE);

    private CloudPlatform() {}

    /** Returns the name in the form of {@link #CURRENT}, and throws if Spring Boot does not know it. */
    static String parse(String name) {
        String uniform = Directives.uniform(name);
        if (!uniform.equals(NONE)
                && VARIABLES.stream().noneMatch(known -> known.getKey().equals(uniform))) {
            throw new IllegalArgumentException("unknown cloud platform '" + name + "'");
        }
        return uniform;
    }
}
