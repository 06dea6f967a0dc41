package io.fairlead.chaos.real.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.logging.MemberLog;
import io.fairlead.store.ClientBuilder;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreMap;
import io.fairlead.store.StoreStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;

/**
 * An application that embeds one member of {@code fairlead-store}, or connects to {@code --endpoints}, and performs the
 * calls that workloads send over HTTP. It has the few options and endpoints of a server that the experiment needs to
 * control it.
 */
public final class StoreApplication {
    static final int OK = 200;
    static final int UNEXPECTED_ERROR = 500;
    static final int NOT_APPLIED = 503;
    static final int OUTCOME_UNKNOWN = 504;
    static final String RETENTION_OPTION = "--history-retention";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final FairleadStore store;
    private final StoreMap<Long> map;
    private final WatchEndpoint watches;
    private final LockEndpoint locks;
    private final LockEndpoint singletons;

    private StoreApplication(Options options) {
        store = options.openStore();
        map = store.map("map", Codec.LONG);
        watches = new WatchEndpoint(store);
        locks = new LockEndpoint(store, LockEndpoint.LOCK, options.get("--name"), options.path("--data-dir"));
        singletons = new LockEndpoint(store, LockEndpoint.SINGLETON, options.get("--name"), options.path("--data-dir"));
    }

    /** The command line, with options of the form {@code --name value} or {@code --name=value}. */
    private record Options(List<String> words) {
        static Options parse(String[] args) {
            return new Options(Arrays.stream(args)
                    .flatMap(arg -> Arrays.stream(arg.split("=", arg.startsWith("--") ? 2 : 1)))
                    .toList());
        }

        String get(String name) {
            if (!words.contains(name)) {
                throw new IllegalArgumentException(name + " is missing");
            }
            return words.get(words.indexOf(name) + 1);
        }

        Path path(String name) {
            return Path.of(get(name));
        }

        /** Returns the addresses in a list of URLs, which may have names. */
        String addresses(String name) {
            return get(name).replaceAll("[^,]*://", "");
        }

        FairleadStore openStore() {
            return words.contains("--endpoints") ? connect() : embed();
        }

        private FairleadStore connect() {
            ClientBuilder builder = FairleadStore.connect(get("--endpoints"))
                    .keyPrefix(get("--key-prefix"))
                    .instanceName(get("--name"));
            if (words.contains("--token")) {
                builder.tls(path("--cacert")).token(get("--token"));
            }
            return builder.open();
        }

        private FairleadStore embed() {
            FairleadStore.Builder builder = FairleadStore.builder(path("--data-dir"))
                    .address(addresses("--initial-advertise-peer-urls"))
                    .listenAddress(addresses("--listen-peer-urls"))
                    .peers(addresses("--initial-cluster"));
            if (words.contains("--peer-cert-file")) {
                builder.tls(path("--peer-cert-file"), path("--peer-key-file"), path("--peer-trusted-ca-file"));
            }
            if (words.contains(RETENTION_OPTION)) {
                builder.historyRetention(Duration.parse(get(RETENTION_OPTION)));
            }
            return builder.open();
        }
    }

    /** Runs the application until its process is ended. */
    public static void main(String[] args) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1); // An unexpected exit fails the experiment.
        });
        MemberLog.enable();
        System.setProperty("sun.net.httpserver.nodelay", "true");
        Options options = Options.parse(args);
        StoreApplication application = new StoreApplication(options);
        Runtime.getRuntime().addShutdownHook(new Thread(application::close));
        URI url = URI.create(options.get("--listen-client-urls"));
        HttpServer server = HttpServer.create(new InetSocketAddress(url.getHost(), url.getPort()), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", application::handle);
        server.start();
    }

    private void close() {
        locks.prepareToClose();
        singletons.prepareToClose();
        store.close();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            int status = OK;
            Map<String, ?> response;
            try {
                response = call(exchange.getRequestURI().getPath(), JSON.readTree(exchange.getRequestBody()));
            } catch (StoreException e) {
                status = e.isOutcomeUnknown() ? OUTCOME_UNKNOWN : NOT_APPLIED;
                response = Map.of("error", e.reason() + ": " + e.getMessage());
            } catch (RuntimeException e) {
                e.printStackTrace();
                status = UNEXPECTED_ERROR;
                response = Map.of("error", e.toString());
            }
            byte[] body = JSON.writeValueAsBytes(response);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Map<String, ?> call(String path, JsonNode request) {
        String key = request.path("key").asText();
        JsonNode value = request.path("value");
        return switch (path) {
            case "/version" -> Map.of();
            case "/v3/maintenance/status" -> status();
            case "/health", "/counter/read" ->
                Map.of("value", store.counter("counter").get());
            case "/counter/increment" ->
                Map.of("value", store.counter("counter").incrementAndGet());
            case "/map/read" ->
                Map.of("value", JSON.getNodeFactory().numberNode(map.get(key).orElse(null)));
            case "/map/write" -> Map.of("revision", map.put(key, value.asLong()));
            case "/map/delete" -> Map.of("done", map.remove(key));
            case "/map/cas" -> Map.of("done", compareAndSet(key, request.path("expected"), value));
            case "/watch/put" -> Map.of("revision", watches.put(key, value.asLong()));
            case "/watch/watch" -> watches.poll(request);
            case "/lock/write" -> locks.write(key, value.asText());
            case "/singleton/write" -> singletons.write(key, value.asText());
            default -> throw new IllegalArgumentException("unknown path " + path);
        };
    }

    private boolean compareAndSet(String key, JsonNode expected, JsonNode value) {
        if (expected.isNull()) {
            return map.putIfAbsent(key, value.asLong());
        }
        return value.isNull()
                ? map.remove(key, expected.asLong())
                : map.compareAndSet(key, expected.asLong(), value.asLong());
    }

    private Map<String, ?> status() {
        StoreStatus status = store.status();
        return Map.of(
                "header",
                Map.of("member_id", status.address()),
                "leader",
                status.leader().orElse(""),
                "raftTerm",
                Objects.requireNonNull(store.metrics().get("raft.term")));
    }
}
