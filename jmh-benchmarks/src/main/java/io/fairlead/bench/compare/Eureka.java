package io.fairlead.bench.compare;

import io.fairlead.bench.http1.HttpRequests;
import io.fairlead.bench.http1.HttpSession;
import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Spring Cloud's Eureka servers, which replicate asynchronously in batches and store nothing on disk. */
final class Eureka implements Product {
    private static final int FIRST_PORT = 24_690;

    private final Path jar = Path.of(
                    System.getProperty("bench.home", "jmh-benchmarks"), "peers/eureka/target/eureka-1.jar")
            .toAbsolutePath();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    public String name() {
        return "eureka";
    }

    @Override
    public String describe() {
        return "Spring Cloud Eureka, built from peers/eureka";
    }

    @Override
    public void checkInstalled() throws IOException {
        if (!Files.exists(jar)) {
            throw new IOException(
                    "cannot find " + jar + "; build it with: ./mvnw -f jmh-benchmarks/peers/eureka package");
        }
    }

    /**
     * Starts a server on its own loopback address, because Eureka distinguishes itself from its peers only by host
     * name.
     */
    @Override
    public Member startMember(Path directory, int number, int size) throws IOException {
        String all = IntStream.range(0, size)
                .mapToObj(peer -> "http://" + loopbackHostOfServer(peer) + ":" + (FIRST_PORT + peer) + "/eureka/")
                .collect(Collectors.joining(","));
        return new Member(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx2g",
                        "-XX:+UseSerialGC",
                        "-jar",
                        jar.toString(),
                        "--server.address=" + loopbackHostOfServer(number),
                        "--server.port=" + (FIRST_PORT + number),
                        "--server.tomcat.max-keep-alive-requests=-1",
                        "--logging.level.root=error",
                        "--eureka.instance.hostname=" + loopbackHostOfServer(number),
                        "--eureka.client.service-url.defaultZone=" + all,
                        "--eureka.client.register-with-eureka=false",
                        "--eureka.client.fetch-registry=false"),
                Map.of(),
                directory,
                new InetSocketAddress(loopbackHostOfServer(number), FIRST_PORT + number));
    }

    private static String loopbackHostOfServer(int number) {
        return "127.0.0." + (number + 1);
    }

    /** Returns whether the server responds, because Eureka has no leader. */
    @Override
    public boolean isLeader(Member member) {
        URI apps = URI.create("http://" + member.clientAddress().getHostString() + ":"
                + member.clientAddress().getPort() + "/eureka/apps/delta");
        try {
            return http.send(
                                    HttpRequest.newBuilder(apps)
                                            .timeout(Duration.ofSeconds(30))
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        } catch (IOException e) {
            return false; // The server is not listening yet.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public SessionFactory sessionFactory(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, Workload workload) {
        return HttpSession.createSessionFactory(channelType, endpoints, HttpRequests.forEureka());
    }
}
