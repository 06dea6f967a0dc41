package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the Spring Cloud Config API. */
final class SpringLimits {
    static final LimitGroup GROUP = new LimitGroup("Spring Cloud Config");

    static final Limit APPLICATIONS =
            GROUP.number("spring_applications", "Number of applications in a request", 500, "");
    static final Limit PROFILES =
            GROUP.number("spring_profiles", "Number of profiles in a request, with includes and groups", 500, "");
    static final Limit LABELS = GROUP.number("spring_labels", "Number of labels in a request", 8, "");
    static final Limit DOCUMENTS = GROUP.number(
            "spring_documents",
            "Number of document names that the applications, profiles and imports of a request stand for",
            10_000,
            "");
    static final Limit IMPORT_DEPTH =
            GROUP.number("spring_import_depth", "Nesting of `spring.config.import`", 20, "levels");
    static final Limit PLACEHOLDER_DEPTH =
            GROUP.number("spring_placeholder_depth", "Nesting of placeholders", 50, "levels");
    static final Limit VALUES = GROUP.number(
            "spring_values", "Number of values, maps and lists in the documents of a request", 400_000, "");
    static final Limit CHARACTERS = GROUP.number(
            "spring_characters",
            "Total length of the property names, values and placeholders of a request",
            16_000_000,
            "characters");
    static final Limit PROFILE_EXPRESSION =
            GROUP.number("spring_profile_expression_characters", "Length of a profile expression", 1_000, "characters");

    private SpringLimits() {}
}
