package io.fairlead.store.spring;

import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Reads SSL bundles. It is a class of its own because Spring Boot 3.0 has none. */
final class BundleContexts {
    private BundleContexts() {}

    static SSLContext create(BeanFactory beans, String name) {
        SslBundle bundle;
        try {
            bundle = beans.getBean(SslBundles.class).getBundle(name);
        } catch (NoSuchSslBundleException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        // An SSLContext does not carry them, so the restriction would have no effect.
        if (bundle.getOptions().isSpecified()) {
            throw new IllegalArgumentException(
                    "the store cannot apply the ciphers and enabled-protocols of the SSL bundle '" + name
                            + "': use a bundle without options");
        }
        return bundle.createSslContext();
    }

    /** Reads PEM files as the discovery starter does, which also accepts resources such as {@code classpath:ca.crt}. */
    static SSLContext ofPem(@Nullable String trustedCa, @Nullable String certificate, @Nullable String privateKey) {
        return SslBundle.of(new PemSslStoreBundle(
                        certificate == null
                                ? null
                                : PemSslStoreDetails.forCertificate(certificate).withPrivateKey(privateKey),
                        trustedCa == null ? null : PemSslStoreDetails.forCertificate(trustedCa)))
                .createSslContext();
    }
}
