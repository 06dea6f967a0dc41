package io.fairlead.server.adapter.eureka;

import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ServiceWeights;

/** An instance in a response, with its action type and the weights of its service. */
record InstanceDelta(RegisteredInstance registered, ActionType action, ServiceWeights weights) {
    static InstanceDelta of(RegisteredInstance registered, ServiceWeights weights) {
        return new InstanceDelta(registered, InstanceInfoJson.action(registered), weights);
    }

    String app() {
        return InstanceInfoJson.appName(registered.instance());
    }
}
