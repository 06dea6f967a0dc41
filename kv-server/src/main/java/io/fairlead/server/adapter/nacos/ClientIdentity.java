package io.fairlead.server.adapter.nacos;

import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;

/**
 * How a client appears in Nacos' lists.
 *
 * @param id the id of its connection, or {@code IP:PORT#EPHEMERAL} if it has none
 * @param app the name of its application
 * @param agent the name and version of its library
 */
record ClientIdentity(String id, String app, String agent) {
    private static final int MAX_LENGTH = 128;

    /** The names are only shown, so they are cut to what a connection or a subscription has reserved memory for. */
    ClientIdentity {
        app = shortened(app);
        agent = shortened(agent);
    }

    private static String shortened(String name) {
        return name.isEmpty() ? "unknown" : name.substring(0, Math.min(name.length(), MAX_LENGTH));
    }

    /** The id of the client that has registered an instance. */
    static String idOf(RegisteredInstance registered) {
        Instance instance = registered.instance();
        String connection = instance.extras().get(NacosInstanceMapper.CONNECTION);
        return connection != null
                ? connection
                : NacosInstanceMapper.address(instance) + "#" + (registered.lease() != 0);
    }

    static boolean isConnection(String id) {
        return !id.contains("#");
    }
}
