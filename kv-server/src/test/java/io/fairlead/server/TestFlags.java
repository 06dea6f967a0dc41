package io.fairlead.server;

import io.fairlead.server.embedded.EmbeddedKv;
import java.util.stream.Stream;

/** The server flags that all fixtures share. A flag that a test sets itself takes precedence. */
public final class TestFlags {
    /** On a busy machine, the default of 150 ms causes elections that the test has not planned. */
    public static final String STABLE_LEADER = "--election-timeout=1000";

    private static final String CHEAP_PASSWORDS = "--bcrypt-cost=4";

    private TestFlags() {}

    /** Returns the flags for the only member of a cluster. */
    public static String[] forSingleMember(String... flags) {
        return withDefault(CHEAP_PASSWORDS, flags);
    }

    /** Returns the flags for one of several members. */
    public static String[] forCluster(String... flags) {
        return withDefault(STABLE_LEADER, forSingleMember(flags));
    }

    /** Returns the builder of an embedded cluster with these flags. */
    public static EmbeddedKv.Builder cluster(int members, String... flags) {
        return EmbeddedKv.builder().members(members).options(members == 1 ? forSingleMember(flags) : forCluster(flags));
    }

    private static String[] withDefault(String flag, String... flags) {
        String name = flag.substring(0, flag.indexOf('='));
        return Stream.of(flags).anyMatch(given -> given.startsWith(name))
                ? flags
                : Stream.concat(Stream.of(flag), Stream.of(flags)).toArray(String[]::new);
    }
}
