package io.fairlead.server.zookeeper;

/**
 * What operators decide about ZooKeeper's clients.
 *
 * @param port where they are served; 0 for nowhere
 * @param servicesPath below which node Curator's discovery has its services
 */
public record ZooKeeperRules(int port, String servicesPath) {
    /** Those that hold unless something else is said. */
    public static final ZooKeeperRules DEFAULTS = new ZooKeeperRules(0, "/services");
}
