package io.fairlead.client;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Configures a {@link FairleadClient}. Invalid values cause an {@link IllegalArgumentException}. Not thread-safe. */
public final class ClientBuilder {
    private final String application;
    private final SortedSet<String> labels = new TreeSet<>();
    private List<String> endpoints = List.of("127.0.0.1:2379");
    private String clientName = "";
    private @Nullable Path cacheDirectory = defaultCacheDirectory();
    String namespace = "public";
    String group = "DEFAULT_GROUP";
    String zone = "";
    Supplier<String> authorization = () -> "";

    @Nullable SSLContext tls;

    Duration timeout = Duration.ofSeconds(10);
    ClientMetrics metrics = ClientMetrics.NONE;
    boolean deregistersOnExit = true;

    ClientBuilder(String application) {
        this.application = Checks.notBlank("application name", application);
    }

    private static Path defaultCacheDirectory() {
        String caches = System.getenv("XDG_CACHE_HOME");
        String home = System.getProperty("user.home", "?"); // Java reports "?" for a user without a name.
        if (caches != null && !caches.isBlank()) {
            return Path.of(caches, "fairlead");
        }
        return home.equals("?")
                ? Path.of(System.getProperty("java.io.tmpdir"), "fairlead-cache")
                : Path.of(home, ".cache", "fairlead");
    }

    /**
     * {@return this, with the client URLs of all members}
     *
     * @param urls such as {@code http://n1:2379} or {@code n1:2379}, also separated by commas; default {@code 127.0.0.1:2379}
     */
    public ClientBuilder endpoints(String... urls) {
        return endpoints(List.of(urls));
    }

    /**
     * {@return this, with the client URLs of all members}
     *
     * @param urls strings or URIs
     */
    public ClientBuilder endpoints(Collection<?> urls) {
        endpoints = urls.stream().map(Object::toString).toList();
        return this;
    }

    /**
     * {@return this, with the namespace of names that give none}
     *
     * @param value default {@code public}
     */
    public ClientBuilder namespace(String value) {
        namespace = Checks.notBlank("namespace", value);
        return this;
    }

    /**
     * {@return this, with the group of names that give none}
     *
     * @param value default {@code DEFAULT_GROUP}
     */
    public ClientBuilder group(String value) {
        group = Checks.notBlank("group", value);
        return this;
    }

    /**
     * {@return this, with the zone that its instances are in and its load balancers prefer}
     *
     * @param value default: none
     */
    public ClientBuilder zone(String value) {
        zone = value;
        return this;
    }

    /**
     * {@return this, with further labels by which canary releases select it}
     *
     * @param values default: none
     */
    public ClientBuilder labels(String... values) {
        Stream.of(values).forEach(label -> labels.add(Checks.notBlank("label", label)));
        return this;
    }

    /**
     * {@return this, with the name by which a canary release to a percentage of clients selects it}
     *
     * @param value different for each process; default: its IP address
     */
    public ClientBuilder clientName(String value) {
        clientName = Checks.notBlank("client name", value);
        return this;
    }

    /**
     * {@return this, with an API token}
     *
     * @param value the token; surrounding whitespace is ignored
     */
    public ClientBuilder token(String value) {
        String header = bearer(Checks.notBlank("token", value));
        authorization = () -> header;
        return this;
    }

    /**
     * {@return this, with an API token that can be rotated}
     *
     * @param value is called for each request
     */
    public ClientBuilder token(Supplier<String> value) {
        authorization = () -> {
            try {
                return bearer(value.get());
            } catch (RuntimeException e) {
                throw new FairleadException(
                        FairleadException.Reason.UNAUTHENTICATED,
                        "cannot get the token: " + Objects.requireNonNullElse(e.getMessage(), e));
            }
        };
        return this;
    }

    /** Checks the characters, because the HTTP client's own message would quote the token. */
    private static String bearer(String token) {
        if (!token.strip().chars().allMatch(c -> c > ' ' && c < 0x7F)) {
            throw new IllegalArgumentException("the token contains a space, a line break or a non-ASCII character");
        }
        return "Bearer " + token.strip();
    }

    /**
     * {@return this, with a user's password instead of a token}
     *
     * @param user the user name
     * @param password the password
     */
    public ClientBuilder password(String user, String password) {
        String pair = Checks.notBlank("user name", user) + ":" + password;
        String header = "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
        authorization = () -> header;
        return this;
    }

    /**
     * {@return this, trusting only the given certificate authorities}
     *
     * @param file PEM certificates, which are read for each connection; default: those that the JVM trusts
     */
    public ClientBuilder trustedCa(Path file) {
        Objects.requireNonNull(file, "file");
        return tls(() -> new KeyManager[0], () -> TlsLoader.trusting(file));
    }

    /**
     * {@return this, with TLS settings that can be renewed} Both are called now and for each connection. If they throw
     * later, the previous settings are used.
     *
     * @param keys the client certificate; empty for none
     * @param trust the trusted authorities
     */
    public ClientBuilder tls(Supplier<KeyManager[]> keys, Supplier<TrustManager[]> trust) {
        return sslContext(new NamedTlsContext(new TlsLoader(keys, trust), ""));
    }

    /**
     * {@return this, with TLS settings that replace {@link #trustedCa}}
     *
     * @param value for example with a client certificate
     */
    public ClientBuilder sslContext(SSLContext value) {
        tls = value;
        return this;
    }

    /**
     * {@return this, with the directory of the disk cache}
     *
     * @param value null for no cache; default {@code ~/.cache/fairlead}
     */
    public ClientBuilder cacheDirectory(@Nullable Path value) {
        cacheDirectory = value;
        return this;
    }

    /**
     * {@return this, with the time that the first lookup of a service or document waits for the cluster}
     *
     * @param value from 1 second to an hour; default 10 seconds
     */
    public ClientBuilder timeout(Duration value) {
        timeout = Checks.between("timeout", value, Duration.ofSeconds(1), Duration.ofHours(1));
        return this;
    }

    /**
     * {@return this, with a receiver of measurements}
     *
     * @param value default: none
     */
    public ClientBuilder metrics(ClientMetrics value) {
        metrics = value;
        return this;
    }

    /**
     * {@return this, with or without a shutdown hook that closes its registrations}
     *
     * @param value default {@code true}
     */
    public ClientBuilder deregisterOnExit(boolean value) {
        deregistersOnExit = value;
        return this;
    }

    /** {@return a client} It reads its disk cache now, and connects when it is first used. */
    public FairleadClient build() {
        return new FairleadClient(this);
    }

    List<String> urls() {
        return Endpoints.parse(endpoints, tls != null);
    }

    /** The query that identifies the client for canary releases. */
    String identity() {
        String query = Stream.concat(
                        Stream.of(clientName)
                                .filter(name -> !name.isEmpty())
                                .map(name -> "client=" + Members.encode(name)),
                        labels.stream().map(label -> "label=" + Members.encode(label)))
                .collect(Collectors.joining("&"));
        return query.isEmpty() ? "" : "?" + query;
    }

    /** Another cluster, namespace or set of labels has another file, so that their data is never mixed up. */
    Optional<PrivateFile> cacheFile() {
        String identity = List.of(application, urls(), namespace, group, labels).toString();
        String name = application.replaceAll("[^\\w-]", "_");
        return Optional.ofNullable(cacheDirectory)
                .map(directory -> new PrivateFile(
                        directory,
                        name.substring(0, Math.min(64, name.length())) + "-"
                                + UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)) + ".json"));
    }
}
