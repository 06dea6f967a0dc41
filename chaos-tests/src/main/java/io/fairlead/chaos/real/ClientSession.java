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
    private static final Duration FAILURE_BACKOFF = Duration.ofMillis(50);

    private final Cluster cluster;
    private final HistoryRecorder recorder;
    private final Load load;
    private final int clientIndex;
    private final int clientCount;
    private final RandomGenerator random;
    private boolean isPaced = true;
    private boolean failsOver;
    private volatile int memberIndex;
    private long process;

    ClientSession(
            Cluster cluster,
            HistoryRecorder recorder,
            Load load,
            int clientIndex,
            int clientCount,
            RandomGenerator random) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.load = load;
        this.clientIndex = clientIndex;
        this.clientCount = clientCount;
        this.random = random;
        this.memberIndex = clientIndex % cluster.members().size();
        this.process = recorder.nextProcessId();
    }

    /** Returns a session of the same client that moves to the next member after each failed call. */
    public ClientSession withFailover() {
        ClientSession session = copy();
        session.failsOver = true;
        return session;
    }

    /** Returns a session of the same client whose calls neither wait for their turn nor count toward the rate. */
    public ClientSession withoutPacing() {
        ClientSession session = copy();
        session.isPaced = false;
        return session;
    }

    private ClientSession copy() {
        ClientSession copy = new ClientSession(cluster, recorder, load, clientIndex, clientCount, random);
        copy.isPaced = isPaced;
        copy.failsOver = failsOver;
        return copy;
    }

    /** Returns the cluster under test. */
    public Cluster cluster() {
        return cluster;
    }

    /** Returns the zero-based index of this client. */
    public int clientIndex() {
        return clientIndex;
    }

    /** Returns the number of clients of this workload, without observers. */
    public int clientCount() {
        return clientCount;
    }

    /** Returns the member that this client uses if it connects to only one. */
    public Member assignedMember() {
        return cluster.members().get(memberIndex);
    }

    /** Returns the process through which this client uses {@code fairlead-store}. */
    public Member assignedApplication() {
        return cluster.applications().get(clientIndex % cluster.applications().size());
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

    /** Returns whether the client should continue. */
    public boolean isRunning() {
        return load.isRunning();
    }

    /** Waits for the given time and returns true, or returns false as soon as the client should stop. */
    public boolean isRunningAfter(Duration time) throws InterruptedException {
        return load.isRunningAfter(time);
    }

    /**
     * Makes a call when it is due, and records it in the history. A failure or timeout is recorded as an unknown
     * outcome, unless it is a {@link NotAppliedException}.
     *
     * @param requestFields the fields of the invocation, including the operation name {@code f}. If the model has one
     *     name for several kinds of call, {@code op} is the name for the report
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
        if (isPaced) {
            load.awaitNextCall();
        }
        HistoryRecorder.PendingCall call = recorder.recordInvocation(process, requestFields, isPaced);
        CompletableFuture<T> response = request.get();
        try {
            T result = response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            recorder.recordSuccess(call, responseFields.apply(result));
            return Optional.of(result);
        } catch (ExecutionException | TimeoutException e) {
            response.cancel(true);
            Outcome outcome = e.getCause() instanceof NotAppliedException ? Outcome.FAILED : Outcome.UNKNOWN;
            recorder.recordFailure(call, outcome, FailureCause.describe(e));
            process = recorder.nextProcessId();
            if (failsOver) {
                memberIndex = (memberIndex + 1) % cluster.members().size();
            }
            var unused = load.isRunningAfter(FAILURE_BACKOFF);
            return Optional.empty();
        }
    }
}
