package io.fairlead.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The versions that this server reports. */
public final class Version {
    /** The version of Fairlead. */
    public static final String SERVER = "0.1.0";

    /** The etcd release whose API and behavior are offered. Clients check its patch number for fixes. */
    public static final String ETCD = "3.6.14";

    /** The cluster version and snapshot format. It is the same for all patch releases of a minor version. */
    public static final String CLUSTER = "3.6.0";

    /** The JSON response of {@code /version}. */
    public static final String JSON = "{\"etcdserver\":\"" + ETCD + "\",\"etcdcluster\":\"" + CLUSTER
            + "\",\"storage\":\"" + CLUSTER + "\",\"fairlead\":\"" + SERVER + "\"}";

    /** @deprecated Use {@link #JSON}. */
    @Deprecated
    public static final String PAGE = JSON;

    private Version() {}

    /** {@return the Git commit and a checksum of the sources, which tell builds of the same version apart} */
    public static String build() {
        try (InputStream in = Version.class.getResourceAsStream("build.txt")) {
            return in == null ? "not packaged" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
