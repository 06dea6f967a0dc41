package io.fairlead.server.settings;

import io.fairlead.server.common.HealthProbe;
import io.fairlead.server.common.option.Option;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Completes a configuration file in the container image, because a file excludes the image's environment variables. */
final class ImageDefaults {
    static final boolean IS_IN_IMAGE = Boolean.getBoolean("fairlead.image");

    private ImageDefaults() {}

    /** Adds the data volume and a loopback port for the health check. Never opens a port to other machines. */
    static void addTo(Map<Option, SettingAssignment> file, List<String> warnings) {
        // A writable working directory may already have the member's data, under the default name.
        if (!Files.isWritable(Path.of("."))) {
            file.putIfAbsent(
                    Setting.DATA_DIR, new SettingAssignment(Setting.DATA_DIR, "--data-dir", "/var/lib/fairlead/data"));
        }
        SettingAssignment given = file.get(Setting.LISTEN_METRICS_URLS);
        String urls = given == null || given.value().isBlank() ? "" : given.value() + ",";
        try {
            Files.deleteIfExists(HealthProbe.PORT_FILE);
            if (urls.contains("http://127.0.0.1:2381,") || urls.contains("http://0.0.0.0:2381,")) {
                return;
            }
            boolean isTaken =
                    file.values().stream().anyMatch(setting -> setting.value().contains("2381"));
            int port = freePort(isTaken ? 0 : HealthProbe.PORT);
            if (port != HealthProbe.PORT) {
                Files.writeString(HealthProbe.PORT_FILE, String.valueOf(port));
            }
            file.put(
                    Setting.LISTEN_METRICS_URLS,
                    new SettingAssignment(
                            Setting.LISTEN_METRICS_URLS, "--listen-metrics-urls", urls + "http://127.0.0.1:" + port));
        } catch (IOException e) {
            warnings.add("cannot provide a port for the image's health check: " + e);
        }
    }

    /** Containers on the host's network share their ports, so the preferred one may be in use. */
    private static int freePort(int preferred) throws IOException {
        try (ServerSocket socket = new ServerSocket(preferred, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            if (preferred == 0) {
                throw e;
            }
            return freePort(0);
        }
    }
}
