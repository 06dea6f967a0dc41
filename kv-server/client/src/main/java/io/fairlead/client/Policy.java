package io.fairlead.client;

/** How a {@link LoadBalancer} selects among instances. */
public enum Policy {
    /** Each instance in turn. */
    ROUND_ROBIN,
    /** Each instance in turn, in proportion to its weight. This is the default. */
    WEIGHTED_ROUND_ROBIN,
    /** The instance with the fewest calls in progress from this load balancer. */
    LEAST_CONNECTIONS,
    /** The instance with the fewest calls in progress from this load balancer, relative to its weight. */
    WEIGHTED_LEAST_CONNECTIONS,
    /** A random instance. */
    RANDOM,
    /** A random instance, in proportion to its weight. */
    WEIGHTED_RANDOM,
    /** The same instance for the same source address, while that instance is available. A port is ignored. */
    SOURCE_IP,
    /** The same instance for the same source address and port, or any other key, while that instance is available. */
    SOURCE_IP_PORT
}
