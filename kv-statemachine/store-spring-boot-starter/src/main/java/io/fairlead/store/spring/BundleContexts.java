package io.fairlead.store.spring;

import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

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
}
