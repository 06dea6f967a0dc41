package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Gives tests the client that the discovery starter makes from its properties. */
public final class StarterClients {
    private StarterClients() {}

    public static FairleadClient open(Map<String, ?> properties) {
        Binder binder = new Binder(new MapConfigurationPropertySource(properties));
        return ClientFactory.builder(FairleadCloudProperties.bind(binder), binder)
                .build();
    }
}
