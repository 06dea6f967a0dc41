package io.fairlead.store.spring;

import io.fairlead.store.ClientBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/** The discovery starter's settings, which a store without endpoints or a directory of its own takes over. */
record DiscoverySettings(Binder binder) {
    private static final String PREFIX = "spring.cloud.fairlead.";

    Property<List<String>> endpoints() {
        boolean isEnabled = binder.bind(PREFIX + "enabled", Boolean.class).orElse(true);
        return Property.named(
                PREFIX + "endpoints",
                isEnabled
                        ? binder.bind(PREFIX + "endpoints", Bindable.listOf(String.class))
                                .orElse(List.of())
                        : null);
    }

    void setToken(ClientBuilder builder) {
        if (get("username").isSet()) {
            throw new IllegalArgumentException("the store cannot use " + PREFIX
                    + "username: set fairlead.store.token or fairlead.store.token-file");
        }
        get("token").ifSet(builder::token);
        get("token-file").ifSet(file -> builder.tokenFile(Path.of(file)));
    }

    void setTls(ClientBuilder builder) {
        Property<String> trustedCa = get("tls.trusted-ca");
        Property<String> certificate = get("tls.certificate");
        Property<String> privateKey = get("tls.private-key");
        certificate.requires(privateKey);
        if (trustedCa.isSet() || certificate.isSet()) {
            builder.tls(() -> BundleContexts.ofPem(trustedCa.value(), certificate.value(), privateKey.value()));
        }
    }

    /** Each application gets its own store, so that two jobs with the same name do not share a lock. */
    void setLocation(ClientBuilder builder) {
        builder.namespace(Objects.requireNonNullElse(get("namespace").value(), "public"));
        read("spring.application.name").ifSet(builder::keyPrefix);
    }

    private Property<String> get(String suffix) {
        return read(PREFIX + suffix);
    }

    private Property<String> read(String name) {
        return Property.named(name, binder.bind(name, String.class).orElse(""));
    }
}
