package io.fairlead.chaos.real;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.fairlead.chaos.check.Operation.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;

/**
 * The context of one workload client. It assigns a member, provides randomness, paces the calls and records them in the
 * history.
 */
public final class ClientSession {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long FAILURE_BACKOFF_MILLIS = 50;

    private final Cluster cluster;
    private final HistoryRecorder recorder;
    private final int clientIndex;
    private final RandomGenerator random;
    private final long pauseNanos;
    private final CountDownLatch end;
    private long process;

    ClientSession(
            Cluster cluster,
            HistoryRecorder recorder,
            int clientIndex,
            RandomGenerator random,
            Duration pause,
            CountDownLatch end) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.clientIndex = clientIndex;
        this.random = random;
        this.pauseNanos = pause.toNanos();
        this.end = end;
        this.process = recorder.nextProcessId();
    }

    /** Returns the cluster under test. */
    public Cluster cluster() {
        return cluster;
    }

    /** Returns the zero-based index of this client. */
    public int clientIndex() {
        return clientIndex;
    }

    /** Returns the member that this client uses if it connects to only one. */
    public Member assignedMember() {
        return cluster.members().get(clientIndex % cluster.members().size());
    }

    /** Returns this client's seeded random generator. */
    public RandomGenerator random() {
        return random;
    }

    /** Creates a jetcd client for {@link #assignedMember()}. The caller must close it. */
    public Client connectEtcdClient() {
        return etcdClientBuilder(assignedMember()).build();
    }

    /**
     * Returns a jetcd client builder for the given members. The client does not retry calls that may have taken effect.
     */
    public static ClientBuilder etcdClientBuilder(Member... members) {
        String[] urls = new String[members.length];
        for (int i = 0; i < urls.length; i++) {
            urls[i] = members[i].clientUrl();
        }
        ClientBuilder builder = Client.builder().endpoints(urls).connectTimeout(Duration.ofSeconds(2));
        ByteSequence user = ByteSequence.from(members[0].gateway().user(), StandardCharsets.UTF_8);
        if (!user.isEmpty()) {
            builder.user(user).password(user);
        }
        Tls tls = members[0].tls().orElse(null);
        try {
            return tls == null
                    ? builder
                    : builder.sslContext(
                            context -> context.trustManager(tls.certificate().toFile()));
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the next call is due. Returns false if the experiment has ended. */
    public boolean awaitNextCall() throws InterruptedException {
        return !end.await(pauseNanos, TimeUnit.NANOSECONDS);
    }

    /** Waits for the given time instead of the usual request interval. Returns false if the experiment has ended. */
    public boolean awaitNextCallAfter(Duration time) throws InterruptedException {
        return !end.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Makes a call and records it in the history. A failure or timeout is recorded as an unknown outcome, unless it is
     * a {@link NotAppliedException}.
     *
     * @param requestFields the fields of the invocation, including the operation name {@code f}
     * @param request sends the request
     * @param responseFields extracts the fields to record from the response
     * @return the response, or empty if the call failed or timed out
     */
    public <T> Optional<T> callAndRecord(
            Map<String, ?> requestFields,
            Supplier<CompletableFuture<T>> request,
            Function<T, Map<String, ?>> responseFields)
            throws IOException, InterruptedException {
        return callAndRecord(requestFields, request, responseFields, TIMEOUT);
    }

    /** Works like {@link #callAndRecord(Map, Supplier, Function)}, with the given timeout. */
    public <T> Optional<T> callAndRecord(
            Map<String, ?> requestFields,
            Supplier<CompletableFuture<T>> request,
            Function<T, Map<String, ?>> responseFields,
            Duration timeout)
            throws IOException, InterruptedException {
        HistoryRecorder.PendingCall call = recorder.recordInvocation(process, requestFields);
        CompletableFuture<T> response = request.get();
        try {
            T result = response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            recorder.recordCompletion(call, Outcome.OK, responseFields.apply(result));
            return Optional.of(result);
        } catch (ExecutionException | TimeoutException e) {
            response.cancel(true);
            recorder.recordFailure(e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e);
            Outcome outcome = e.getCause() instanceof NotAppliedException ? Outcome.FAILED : Outcome.UNKNOWN;
            recorder.recordCompletion(call, outcome, Map.of());
            process = recorder.nextProcessId();
            end.await(FAILURE_BACKOFF_MILLIS, TimeUnit.MILLISECONDS);
            return Optional.empty();
        }
    }
}
