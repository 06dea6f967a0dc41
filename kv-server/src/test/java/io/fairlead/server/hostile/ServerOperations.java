package io.fairlead.server.hostile;

import io.fairlead.server.TestMember;
import io.fairlead.server.rpc.Rpc;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Every operation of the server, taken from its own tables so that new ones are included. */
record ServerOperations(List<HttpRequests> routes, List<Rpc> rpcs, Map<String, String> gateway, List<Integer> opCodes) {
    private static final String ADAPTERS = "io.fairlead.server.adapter.";

    /**
     * Starts a member with these options and lists its operations. The gateway routes and ZooKeeper op codes are
     * package-private, so they are read by reflection.
     */
    static ServerOperations listFromTemporaryMember(String... options)
            throws IOException, ReflectiveOperationException {
        Method all = Class.forName(ADAPTERS + "etcd.gateway.GatewayRoutes").getDeclaredMethod("all");
        all.setAccessible(true);
        Map<String, String> gateway = new TreeMap<>();
        ((Map<?, ?>) all.invoke(null)).forEach((path, method) -> gateway.put("/v3/" + path, method.toString()));
        List<Integer> opCodes = new ArrayList<>();
        for (Field field : Class.forName(ADAPTERS + "zookeeper.OpCode").getDeclaredFields()) {
            if (field.getType() == int.class) {
                field.setAccessible(true);
                opCodes.add(field.getInt(null));
            }
        }
        try (TestMember member = new TestMember(options)) {
            List<HttpRequests> routes = new ArrayList<>();
            member.routes().all().forEach(route -> routes.add(new HttpRequests(route.method(), route.template(), "")));
            gateway.keySet().forEach(path -> routes.add(new HttpRequests("POST", path, "")));
            return new ServerOperations(routes, List.copyOf(member.rpcs().all()), gateway, opCodes);
        }
    }
}
