package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the Spring Cloud Config API. */
final class SpringLimits {
    static final LimitGroup GROUP = new LimitGroup("Spring Cloud Config");

    static final Limit APPLICATIONS =
            GROUP.number("spring_applications", "Number of applications in a request", 16, "");
    static final Limit PROFILES = GROUP.number("spring_profiles", "Number of profiles in a request", 64, "");
    static final Limit VALUES = GROUP.number(
            "spring_values", "Number of values, maps and lists in the documents of a request", 150_000, "");
    static final Limit CHARACTERS = GROUP.number(
            "spring_characters", "Total length of the property names and values of a request", 8_000_000, "characters");
    static final Limit PROFILE_EXPRESSION =
            GROUP.number("spring_profile_expression_characters", "Length of a profile expression", 1_000, "characters");

    private SpringLimits() {}
}
