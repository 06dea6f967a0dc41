package io.fairlead.spring.cloud;

import io.fairlead.client.ClientBuilder;
import io.fairlead.client.FairleadClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Turns properties into the settings of a client. An empty property counts as absent, as after {@code ${TOKEN:}}. */
final class ClientFactory {
    private ClientFactory() {}

    static Optional<String> given(@Nullable String property) {
        return Optional.ofNullable(property).filter(value -> !value.isBlank());
    }

    static String applicationName(Binder binder) {
        return given(binder.bind("spring.application.name", String.class).orElse(""))
                .orElse("application");
    }

    static String zone(FairleadCloudProperties properties, Binder binder) {
        return given(properties.zone())
                .orElseGet(() -> binder.bind("spring.cloud.loadbalancer.zone", String.class)
                        .orElse(""));
    }

    static ClientBuilder builder(FairleadCloudProperties properties, Binder binder) {
        ClientBuilder builder = FairleadClient.builder(applicationName(binder))
                .endpoints(properties.endpoints())
                .namespace(properties.namespace())
                .group(properties.group())
                .zone(zone(properties, binder))
                .labels(properties.config().labels().toArray(String[]::new))
                .timeout(properties.timeout())
                .deregisterOnExit(false); // Spring's own shutdown hook does it, in order with the web server.
        given(properties.config().clientName()).ifPresent(builder::clientName);
        given(properties.cache().directory()).map(Path::of).ifPresent(builder::cacheDirectory);
        if (!properties.cache().enabled()) {
            builder.cacheDirectory(null);
        }
        setCredentials(builder, properties);
        managers(properties.tls())
                .ifPresent(current -> builder.tls(
                        () -> current.get().getKeyManagers(),
                        () -> current.get().getTrustManagers()));
        return builder;
    }

    private static void setCredentials(ClientBuilder builder, FairleadCloudProperties properties) {
        Optional<String> token = given(properties.token());
        Optional<String> tokenFile = given(properties.tokenFile());
        Optional<String> user = given(properties.username());
        Optional<String> password = given(properties.password());
        if (Stream.of(token, tokenFile, user).filter(Optional::isPresent).count() > 1
                || user.isPresent() != password.isPresent()) {
            throw new IllegalArgumentException("below " + FairleadCloudProperties.PREFIX
                    + ", set only one of token, token-file, and username together with password");
        }
        token.ifPresent(builder::token);
        tokenFile.ifPresent(file -> builder.token(() -> read(file)));
        user.ifPresent(name -> builder.password(name, password.orElseThrow()));
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file)).replace("\uFEFF", "");
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read the token file " + file
                            + (e instanceof NoSuchFileException ? ": no such file" : ": " + e),
                    e);
        }
    }

    /** The application's SSL bundles do not exist yet when configuration is imported, so this makes its own. */
    private static Optional<Supplier<SslManagerBundle>> managers(FairleadCloudProperties.Tls tls) {
        Optional<String> authority = given(tls.trustedCa());
        Optional<String> certificate = given(tls.certificate());
        if (certificate.isPresent() != given(tls.privateKey()).isPresent()) {
            throw new IllegalArgumentException(
                    "below " + FairleadCloudProperties.PREFIX + ".tls, set certificate and private-key together");
        }
        if (authority.isEmpty() && certificate.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(() -> SslBundle.of(new PemSslStoreBundle(
                        certificate
                                .map(file ->
                                        PemSslStoreDetails.forCertificate(file).withPrivateKey(tls.privateKey()))
                                .orElse(null),
                        authority.map(PemSslStoreDetails::forCertificate).orElse(null)))
                .getManagers());
    }
}
