package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.tls.CipherOrder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The client's TLS settings. TLS is initialized only for connections that use it.
 *
 * @param caFile the CA certificates that verify members; null for the JVM's default trust store
 * @param certificate the client certificate, used with {@code key}; or null
 * @param skipsVerification whether to skip verification of the members' certificates
 * @param encryptsByDefault whether to use TLS even if neither the endpoint's scheme nor a certificate calls for it
 */
public record ClientTlsConfig(
        @Nullable File caFile,
        @Nullable File certificate,
        @Nullable File key,
        boolean skipsVerification,
        boolean encryptsByDefault) {
    /** Returns the TLS context for an endpoint, or null if the connection uses plaintext. */
    @Nullable SslContext sslContextFor(Endpoint endpoint) {
        return usesTls(endpoint) ? buildContext(endpoint) : null;
    }

    /** Returns whether connections to an endpoint use TLS. */
    public boolean usesTls(Endpoint endpoint) {
        return endpoint.scheme().isEmpty()
                ? encryptsByDefault || caFile != null || certificate != null
                : endpoint.scheme().equals("https");
    }

    /** Returns the TLS context for the JDK's own clients. */
    public SSLContext jdkContext(Endpoint endpoint) {
        return ((JdkSslContext) buildContext(endpoint)).context();
    }

    private SslContext buildContext(Endpoint endpoint) {
        if ((certificate == null) != (key == null)) {
            throw CommandException.badArguments("--cert and --key must be set together");
        }
        try {
            SslContextBuilder builder = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            Protocol.ALPN,
                            SelectorFailureBehavior.NO_ADVERTISE,
                            SelectedListenerFailureBehavior.ACCEPT,
                            "h2"));
            CipherOrder.putFastestFirst(builder);
            if (skipsVerification) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
            } else if (endpoint.host().contains("_")) {
                builder.trustManager(new NamedHostTrust(caFile, endpoint.host()));
            } else if (caFile != null) {
                builder.trustManager(caFile);
            }
            if (certificate != null) {
                builder.keyManager(certificate, key);
            }
            return builder.build();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw CommandException.badArguments("cannot load the TLS certificate or key: " + cause.getMessage());
        }
    }
}
