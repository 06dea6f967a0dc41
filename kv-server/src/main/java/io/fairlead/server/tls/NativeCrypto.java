package io.fairlead.server.tls;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import javax.crypto.Cipher;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM use the Amazon Corretto Crypto Provider for AES-GCM and SHA-256, for which only the optimizing compiler
 * uses the CPU's instructions. Handshakes, keys and random numbers stay with the JDK's providers.
 *
 * <p>The distribution has it unpacked in {@code lib/native/crypto-ARCHITECTURE}, for Linux with glibc. It is not on the
 * class path, because the JDK would then load it in every process that searches for a provider.
 *
 * <p><b>Threads:</b> any.
 */
public final class NativeCrypto {
    private static final String NAME = "FairleadNative";
    private static final String PACKAGE = "com.amazon.corretto.crypto.provider";
    private static final String AES_GCM = "AES/GCM/NoPadding";

    private NativeCrypto() {}

    /** Installs the provider if this installation has one that works here. It affects the whole process. */
    public static synchronized void install() {
        for (String directory : System.getProperty("java.library.path", "").split(File.pathSeparator, -1)) {
            Path files = Path.of(directory, "crypto-" + System.getProperty("os.arch"));
            if (!isInstalled() && !directory.isEmpty() && Files.isDirectory(files)) {
                install(files);
            }
        }
    }

    private static void install(Path files) {
        try {
            Security.insertProviderAt(new BulkAlgorithms(load(files)), 1);
            // A JDK that requires signed providers skips this one without an error.
            if (!Cipher.getInstance(AES_GCM).getProvider().getName().equals(NAME)) {
                throw new NoSuchAlgorithmException("this JDK does not accept the provider");
            }
        } catch (IOException
                | GeneralSecurityException
                | ReflectiveOperationException
                | RuntimeException
                | LinkageError e) {
            Security.removeProvider(NAME);
            LoggerFactory.getLogger(NativeCrypto.class)
                    .info(
                            "TLS uses the JDK's ciphers, because the native ones are not available: cause={}",
                            e.toString());
        }
    }

    /** Whether AES-GCM is native code. */
    public static boolean isInstalled() {
        return Security.getProviders()[0].getName().equals(NAME);
    }

    private static Provider load(Path files) throws IOException, ReflectiveOperationException {
        // Otherwise it copies its library to the temporary directory, which may be read-only or mounted noexec.
        System.setProperty(PACKAGE + ".useExternalLib", "true");
        ClassLoader loader =
                new URLClassLoader(new URL[] {files.toUri().toURL()}, ClassLoader.getPlatformClassLoader()) {
                    @Override
                    protected String findLibrary(String name) {
                        return files.resolve(PACKAGE.replace('.', '/'))
                                .resolve(System.mapLibraryName(name))
                                .toAbsolutePath()
                                .toString();
                    }
                };
        return (Provider) Objects.requireNonNull(loader.loadClass(PACKAGE + ".AmazonCorrettoCryptoProvider")
                .getField("INSTANCE")
                .get(null));
    }

    /** Offers two services of another provider. */
    private static final class BulkAlgorithms extends Provider {
        private static final long serialVersionUID = 1;

        BulkAlgorithms(Provider all) throws NoSuchAlgorithmException {
            super(NAME, all.getVersionStr(), "AES-GCM and SHA-256 of " + all.getName());
            offer(all, "Cipher", AES_GCM);
            offer(all, "MessageDigest", "SHA-256");
        }

        private void offer(Provider all, String type, String algorithm) throws NoSuchAlgorithmException {
            Service service = all.getService(type, algorithm);
            if (service == null) {
                throw new NoSuchAlgorithmException("the library of " + all.getName() + " could not be loaded");
            }
            var unused = service.newInstance(null); // It fails if a self-test has failed.
            putService(new Service(this, type, algorithm, service.getClassName(), List.of(), null) {
                @Override
                public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                    return service.newInstance(parameter);
                }
            });
        }
    }
}
