package io.fairlead.server.common;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;

/** A command-line health check for the container image, which has neither a shell nor curl. */
public final class HealthProbe {
    /** The port that the image's health checks name. */
    public static final int PORT = 2381;

    /** Contains the port to use instead, if the member could not use {@link #PORT}. */
    public static final Path PORT_FILE = Path.of("/tmp/fairlead-health-port");

    private static final int TIMEOUT_MILLIS = 5_000;

    private HealthProbe() {}

    /**
     * Exits with 0 if the endpoint returns status 200, otherwise with 1.
     *
     * @param arguments the URL, for example {@code http://127.0.0.1:2381/livez}
     */
    public static void main(String[] arguments) {
        String url = arguments[0];
        try {
            if (Files.exists(PORT_FILE)) {
                url = url.replace("127.0.0.1:" + PORT + "/", "127.0.0.1:" + Files.readString(PORT_FILE) + "/");
            }
            HttpURLConnection connection = (HttpURLConnection) new URL(url).openConnection();
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            int status = connection.getResponseCode();
            System.out.println(url + ": " + status);
            System.exit(status == HttpURLConnection.HTTP_OK ? 0 : 1);
        } catch (IOException e) {
            System.out.println(url + ": " + e.getMessage());
            System.exit(1);
        }
    }
}
