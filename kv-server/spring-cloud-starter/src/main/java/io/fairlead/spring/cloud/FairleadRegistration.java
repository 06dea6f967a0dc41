package io.fairlead.spring.cloud;

import java.net.InetAddress;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;

/** This application as an instance of a service. Its metadata can be changed until it is registered. */
public final class FairleadRegistration implements Registration {
    private final FairleadCloudProperties.Discovery properties;
    private final Environment environment;
    private final String host;
    private final Map<String, String> metadata;

    FairleadRegistration(FairleadCloudProperties.Discovery properties, Environment environment, InetUtils addresses) {
        this.properties = properties;
        this.environment = environment;
        this.host = ClientFactory.given(properties.host())
                .or(() -> ClientFactory.given(environment.getProperty("server.address"))
                        .filter(address -> !address.matches("[\\[\\]0.:]+")))
                .orElseGet(() -> Optional.ofNullable(addresses.findFirstNonLoopbackAddress())
                        .orElseGet(InetAddress::getLoopbackAddress)
                        .getHostAddress());
        this.metadata = new ConcurrentHashMap<>(properties.metadata());
    }

    @Override
    public String getServiceId() {
        return ClientFactory.given(properties.serviceName())
                .orElseGet(() -> ClientFactory.applicationName(Binder.get(environment)));
    }

    @Override
    public String getInstanceId() {
        return ClientFactory.given(properties.instanceId()).orElseGet(() -> host + ":" + getPort());
    }

    @Override
    public String getHost() {
        return host;
    }

    /** {@return the port; 0 while no web server is running} */
    @Override
    public int getPort() {
        Integer port = properties.port();
        return port != null ? port : environment.getProperty("local.server.port", Integer.class, 0);
    }

    @Override
    public boolean isSecure() {
        Boolean secure = properties.secure();
        return secure != null
                ? secure
                : ManagementMetadata.usesTls(environment, "server.ssl").orElse(false);
    }

    @Override
    public URI getUri() {
        return URI.create((isSecure() ? "https://" : "http://") + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + getPort());
    }

    @Override
    public Map<String, String> getMetadata() {
        ManagementMetadata.of(environment, isSecure()).forEach(metadata::putIfAbsent);
        return metadata;
    }
}
