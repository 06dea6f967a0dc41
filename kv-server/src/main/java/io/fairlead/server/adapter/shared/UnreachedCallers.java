package io.fairlead.server.adapter.shared;

import io.fairlead.kv.Feature;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.RegistrationApi;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the callers that keep calling an instance after it is taken out of service.
 *
 * <p><b>Threads:</b> any.
 *
 * @param hasEurekaPeers whether Eureka servers have copies of instances that do not get the change
 */
public record UnreachedCallers(Replica replica, boolean hasEurekaPeers) {
    /**
     * A group of callers.
     *
     * @param kind {@code zookeeper}, {@code eureka} or {@code dubbo}
     * @param message says who they are, and what to do
     */
    public record Callers(String kind, String message) {}

    private static final Callers BEFORE_UPGRADE = new Callers(
            "zookeeper",
            "ZooKeeper callers still get the instance: hiding its znode needs feature level "
                    + Feature.SILENT_INSTANCES.level() + "; upgrade all members, or stop the application");
    private static final Callers DURING_ALARM = new Callers(
            "zookeeper",
            "ZooKeeper callers still get the instance: its znode cannot be hidden while the store has an alarm;"
                    + " clear the alarm, or stop the application");
    private static final Callers OF_EUREKA_PEERS = new Callers(
            "eureka",
            "callers of the peered Eureka servers still get the instance; to reach them, set its status"
                    + " OUT_OF_SERVICE through the Eureka API");
    private static final Callers OF_DUBBO = new Callers(
            "dubbo",
            "Dubbo callers can still find the provider through its other registrations, one for the application"
                    + " and one for each interface; change all instances on its host");

    /** {@return the instance for the configuration of a member} */
    public static UnreachedCallers in(AdapterContext context) {
        return new UnreachedCallers(
                context.replica(), !context.config().clients().eureka().peers().isEmpty());
    }

    /** {@return the callers that do not learn that an instance is out of service, whether or not it is} */
    public List<Callers> of(Instance instance) {
        List<Callers> callers = new ArrayList<>();
        RegistrationApi api = instance.reported().api();
        if (api == RegistrationApi.ZOOKEEPER && !replica.supports(Feature.SILENT_INSTANCES)) {
            callers.add(BEFORE_UPGRADE);
        } else if (api == RegistrationApi.ZOOKEEPER && !replica.alarms().isEmpty()) {
            callers.add(DURING_ALARM);
        }
        if (api == RegistrationApi.EUREKA && hasEurekaPeers && RegistryScope.DEFAULT.contains(instance)) {
            callers.add(OF_EUREKA_PEERS);
        }
        if (InstanceMapping.isDubboInterface(instance) || InstanceMapping.isDubboApplication(instance)) {
            callers.add(OF_DUBBO);
        }
        return callers;
    }

    /** Adds the warnings for a request that takes an instance out of service. */
    public void warn(Instance instance, Warnings warnings) {
        of(instance).forEach(callers -> warnings.add(callers.message));
    }
}
