package io.fairlead.server;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberFlags;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs a cluster of members as separate local processes on free ports. With {@code -Dmembers=/usr/bin/etcd}, it runs
 * etcd instead, which verifies that a test's expectations match etcd's behavior.
 */
public final class ProcessCluster implements AutoCloseable {
    private final Path directory;
    private final int[] clientPorts;
    private final int[] peerPorts;
    private final MemberProcess[] processes;

    private final String[] addresses;

    private List<String> options = List.of();
    private List<String> javaOptions = List.of();
    private boolean usesDefaults;
    private boolean usesHostNames;
    private String scheme = "http://";

    public ProcessCluster(Path directory, int size) {
        this.directory = directory;
        this.clientPorts = new int[size];
        this.peerPorts = new int[size];
        this.processes = new MemberProcess[size];
        this.addresses = new String[size];
        Arrays.fill(addresses, "127.0.0.1");
        for (int member = 0; member < size; member++) {
            clientPorts[member] = FreePort.next();
            // The ID is a hash of the URL. Tools omit or pad its leading zeros, which would vary their output.
            do {
                peerPorts[member] = FreePort.next();
            } while (ClusterMember.of("", List.of(peerUrl(member)), "etcd-cluster")
                                    .id()
                            >>> 60
                    == 0);
            processes[member] = new MemberProcess(directory.resolve("n" + member + ".log"));
        }
    }

    /** Sets additional server flags, which apply from the next start of each member. */
    public void setOptions(String... extraOptions) {
        options = List.of(extraOptions);
    }

    /** Leaves out the {@link TestFlags}. The test then needs the tag {@code alone}. */
    public void useServerDefaults() {
        usesDefaults = true;
    }

    /** Sets further JVM options, which apply from the next start. */
    public void setJavaOptions(String... extraOptions) {
        javaOptions = List.of(extraOptions);
    }

    /**
     * Gives the members {@code https} URLs. The caller must pass the certificate flags. The clients that this class
     * creates are not configured for TLS.
     */
    public void useTls() {
        scheme = "https://";
    }

    public boolean isAlive(int member) {
        return processes[member].isRunning();
    }

    /**
     * Makes members find their peers by host name, through a generated hosts file. Their JVMs are configured to cache
     * name lookups forever.
     */
    public void useHostNames() throws IOException {
        usesHostNames = true;
        Files.writeString(directory.resolve("java.security"), "networkaddress.cache.ttl=-1\n");
        writeHostsFile();
    }

    private void writeHostsFile() throws IOException {
        StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
        for (int member = 0; member < size(); member++) {
            lines.append(addresses[member]).append(" n").append(member).append(".test\n");
        }
        Files.writeString(directory.resolve("hosts"), lines);
    }

    /** Maps the host name of a stopped member to another local address. */
    public void changeAddress(int member, String address) throws IOException {
        addresses[member] = address;
        writeHostsFile();
    }

    public int size() {
        return processes.length;
    }

    public void startAll() throws IOException {
        for (int member = 0; member < size(); member++) {
            start(member);
        }
        for (int member = 0; member < size(); member++) {
            awaitServing(member);
        }
    }

    public void start(int member) throws IOException {
        int[] all = new int[size()];
        Arrays.setAll(all, index -> index);
        start(member, all);
    }

    /** Starts a member of a new cluster that has the given initial members. */
    public void start(int member, int... initialMembers) throws IOException {
        start(member, "new", initialMembers);
    }

    /** Starts a member that joins an existing cluster. The list of members must include the joining member. */
    public void startJoiningMember(int member, int... members) throws IOException {
        start(member, "existing", members);
    }

    private void start(int member, String state, int... initialMembers) throws IOException {
        List<String> initialCluster = new ArrayList<>();
        for (int index : initialMembers) {
            initialCluster.add("n" + index + "=" + peerUrl(index));
        }
        List<String> command = new ArrayList<>(serverCommand());
        command.addAll(1, javaOptions);
        command.addAll(new MemberFlags(
                        "n" + member,
                        dataDirectory(member),
                        clientUrl(member),
                        peerUrl(member),
                        String.join(",", initialCluster))
                .set("--listen-peer-urls", scheme + addresses[member] + ":" + peerPorts[member])
                .set("--initial-cluster-state", state)
                .toArguments());
        String[] flags = options.toArray(String[]::new);
        command.addAll(
                usesDefaults
                        ? options
                        : List.of(size() == 1 ? TestFlags.forSingleMember(flags) : TestFlags.forCluster(flags)));
        ProcessBuilder builder = new ProcessBuilder(command);
        if (usesHostNames) {
            builder.environment()
                    .put(
                            "JDK_JAVA_OPTIONS",
                            "-Djdk.net.hosts.file=" + directory.resolve("hosts") + " -Djava.security.properties="
                                    + directory.resolve("java.security"));
        }
        processes[member].start(builder);
    }

    /** Assigns a new peer port to a stopped member. */
    public void changePeerPort(int member) {
        peerPorts[member] = FreePort.next();
    }

    private static List<String> serverCommand() {
        String other = System.getProperty("members");
        if (other != null) {
            return List.of(other);
        }
        List<String> command = new ArrayList<>(MemberProcess.javaCommandOfThisBuild());
        command.add("io.fairlead.server.Main");
        return command;
    }

    public Path dataDirectory(int member) {
        return directory.resolve("n" + member);
    }

    public Path logFile(int member) {
        return processes[member].logFile();
    }

    public String clientUrl(int member) {
        return scheme + "127.0.0.1:" + clientPorts[member];
    }

    public int clientPort(int member) {
        return clientPorts[member];
    }

    public String peerUrl(int member) {
        return scheme + (usesHostNames ? "n" + member + ".test" : addresses[member]) + ":" + peerPorts[member];
    }

    /** Creates a client that connects to one member. */
    public Client newClient(int member) {
        return Client.builder()
                .endpoints(clientUrl(member))
                .connectTimeout(Duration.ofSeconds(2))
                .build();
    }

    /** Creates a client for all members that authenticates as a user whose password equals the user name. */
    public Client newClient(String user) {
        return clientBuilderForAllMembers()
                .user(bytes(user))
                .password(bytes(user))
                .build();
    }

    /** Creates a client for all members. */
    public Client newClient() {
        return clientBuilderForAllMembers().build();
    }

    private ClientBuilder clientBuilderForAllMembers() {
        String[] all = new String[size()];
        for (int member = 0; member < size(); member++) {
            all[member] = clientUrl(member);
        }
        return Client.builder().endpoints(all).connectTimeout(Duration.ofSeconds(2));
    }

    public void awaitServing(int member) throws IOException {
        // Short attempts avoid gRPC's reconnect backoff. They grow, so that one also succeeds on a slow machine.
        AtomicInteger attemptSeconds = new AtomicInteger(2);
        try {
            Awaitility.await("member " + member + " serves linearizable reads")
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> !processes[member].isRunning() || isServing(member, attemptSeconds.getAndIncrement()));
        } catch (ConditionTimeoutException e) {
            throw new IllegalStateException(e.getMessage() + readAllLogs(), e);
        }
        if (!processes[member].isRunning()) {
            throw new IllegalStateException("member " + member + " exited with "
                    + processes[member].process().exitValue() + readAllLogs());
        }
    }

    private boolean isServing(int member, int timeoutSeconds) throws InterruptedException {
        try (Client client = newClient(member)) {
            client.getKVClient().get(bytes("x")).get(timeoutSeconds, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            // An authentication error also shows that the member has loaded its store.
            return String.valueOf(e.getMessage()).contains("user name is empty");
        } catch (TimeoutException e) {
            return false;
        }
    }

    private String readAllLogs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (int member = 0; member < size(); member++) {
            logs.append("\n--- member ").append(member).append('\n').append(Files.readString(logFile(member)));
        }
        return logs.toString();
    }

    StatusResponse fetchStatus(int member) {
        try (Client client = newClient(member)) {
            return client.getMaintenanceClient().statusMember(clientUrl(member)).get(10, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Waits for a leader, because a busy machine can cause an election at any time. */
    public int findLeader() {
        return Awaitility.await("a leader")
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .until(this::currentLeader, member -> member >= 0);
    }

    private int currentLeader() {
        for (int member = 0; member < size(); member++) {
            if (processes[member].isRunning()) {
                StatusResponse status = fetchStatus(member);
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    return member;
                }
            }
        }
        return -1;
    }

    /** Transfers leadership to a member, unless it is already the leader. */
    public void moveLeader(int member) {
        long id = fetchStatus(member).getHeader().getMemberId();
        // Retry, because a transfer fails if the leader changes concurrently, for example after a slow disk sync.
        Awaitility.await("member " + member + " is the leader")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> {
                    try (Client client = newClient(findLeader())) {
                        client.getMaintenanceClient().moveLeader(id).get(10, TimeUnit.SECONDS);
                    }
                    return findLeader() == member;
                });
    }

    public void kill(int member) {
        processes[member].kill();
    }

    /** Pauses a member with SIGSTOP. Its connections stay open, but it does not respond. */
    public void pause(int member) throws IOException, InterruptedException {
        processes[member].pause();
    }

    /** Resumes a paused member with SIGCONT. */
    public void resume(int member) throws IOException, InterruptedException {
        processes[member].resume();
    }

    /** Starts the members that were killed, and waits for them. */
    public void restartKilled() throws IOException {
        for (int member = 0; member < size(); member++) {
            if (!processes[member].isRunning()) {
                start(member);
                awaitServing(member);
            }
        }
    }

    /** Waits until a member exits on its own, and returns its exit code. */
    public int awaitExit(int member) throws InterruptedException {
        if (!processes[member].process().waitFor(60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("member " + member + " does not stop");
        }
        return processes[member].process().exitValue();
    }

    /** Stops a member with SIGTERM, and returns its exit code. */
    public int stop(int member) throws InterruptedException {
        processes[member].process().destroy();
        return processes[member].process().waitFor();
    }

    public static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        Arrays.stream(processes).forEach(MemberProcess::kill);
    }
}
