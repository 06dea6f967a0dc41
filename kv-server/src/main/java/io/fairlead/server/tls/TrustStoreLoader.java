package io.fairlead.server.tls;

import io.fairlead.server.StartException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Loads the trusted certificate authorities (CAs). */
public final class TrustStoreLoader {
    private TrustStoreLoader() {}

    /** Trusts the CAs in the file, or the JDK's default CAs if no file is given. */
    public static X509ExtendedTrustManager read(OptionFile file) {
        try {
            KeyStore store = null;
            if (file.isSet()) {
                store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                int count = 0;
                for (X509Certificate authority : PemFile.read(file).certificates()) {
                    store.setCertificateEntry(String.valueOf(count++), authority);
                }
            }
            return managerOf(store);
        } catch (GeneralSecurityException | IOException e) {
            throw new StartException(file + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static X509ExtendedTrustManager managerOf(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager usual) {
                return usual;
            }
        }
        throw new GeneralSecurityException("this JVM has no X.509 trust manager to verify certificates");
    }
}
