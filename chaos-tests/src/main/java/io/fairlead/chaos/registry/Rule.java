package io.fairlead.chaos.registry;

/**
 * The invariants of the registry simulation. A failure report starts with the name and the text of one.
 *
 * <p>R3: a dead instance must be removed or marked within its TTL plus 2 s. After a fault, that time starts when the
 * cluster is stable, plus 1.125 election timeouts.
 *
 * <p>R14, at feature level 4: 3 s after its TTL, a dead instance is not offered if half of its service is live, if it
 * is replaced, or if its address is taken or refuses connections. A later cause takes effect within 3 s.
 *
 * <p>R15, at feature level 4: if more than 3 instances are cut off together, or if they accept connections, no lookup
 * of their service is empty. While less than half of the service is connected, they are all offered. The rule ends with
 * self-preservation. It does not cover an instance that a newer one may have replaced, or the first 3 probed instances
 * until the probes of others have failed.
 */
enum Rule {
    R0("every response is one that the API documents"),
    R1("a live instance is not removed"),
    R2("a live instance is not marked unhealthy"),
    R3("a dead instance is removed or marked in time"),
    R4("health checks decide by their probes"),
    R5("operator settings persist until they are undone"),
    R6("a lock has one holder"),
    R7("a session that has ended holds no lock"),
    R8("transactions are atomic"),
    R9("every member lists the committed instances"),
    R10("self-preservation keeps instances that are cut off together"),
    R11("self-preservation ends at its maximum duration"),
    R12("an instance that a member can reach is not removed"),
    R13("the whole lock delay follows the release of a lock"),
    R14("a dead instance is not offered to callers that do not need it"),
    R15("a service whose instances are alive but cut off is not emptied");

    private final String text;

    Rule(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
