package io.fairlead.server.tls;

import io.fairlead.server.common.JitCompiler;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Chooses between AES and ChaCha20. With neither {@link NativeCrypto} nor the optimizing compiler, AES does not use the
 * CPU's instructions, and ChaCha20 is five times as fast. The end of a connection that is in that state decides.
 */
public final class CipherOrder {
    private static final List<String> CHACHA20 = List.of(
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    private CipherOrder() {}

    private static boolean isAesFast() {
        return NativeCrypto.isInstalled() || !JitCompiler.isQuickOnly();
    }

    /** Enables the default cipher suites and ChaCha20, with the one first that is fastest in this process. */
    public static void putFastestFirst(SslContextBuilder builder) {
        boolean isAesFirst = isAesFast();
        builder.ciphers(null, (none, defaults, supported) -> {
            Stream<String> chaCha20 = CHACHA20.stream().filter(supported::contains);
            return (isAesFirst
                            ? Stream.concat(defaults.stream(), chaCha20)
                            : Stream.concat(chaCha20, defaults.stream()))
                    .distinct()
                    .toArray(String[]::new);
        });
    }

    /** Lets a server use the client's order instead of its own. */
    static SslContext followClientIfAesIsFast(SslContext server) {
        if (!isAesFast()) {
            return server;
        }
        return new DelegatingSslContext(server) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters parameters = engine.getSSLParameters();
                parameters.setUseCipherSuitesOrder(false);
                engine.setSSLParameters(parameters);
            }
        };
    }
}
