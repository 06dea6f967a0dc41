package io.fairlead.chaos.real;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster of server processes on this machine, which are killed when this JVM exits. Thread-safe. */
public final class Cluster implements AutoCloseable {
    /** The name and password of the administrator. */
    public static final String ROOT = "root";

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SET_UP_TIMEOUT = Duration.ofMinutes(1);

    private final ExperimentPlan plan;
    private final Optional<Tls> tls;
    private final List<Member> members = new ArrayList<>();
    private final List<Member> applications = new CopyOnWriteArrayList<>();
    private final @Nullable Network network = SocketOwner.isSupported() ? new Network() : null;
    private final Path directory;
    private final List<Member> standaloneMembers = new CopyOnWriteArrayList<>();
    private volatile String user = "";
    private final Thread shutdownHook = new Thread(this::cleanUpOnExit, "stop-members");

    /**
     * Creates the cluster without starting it.
     *
     * @param directory the directory for data and logs
     */
    Cluster(Path directory, ExperimentPlan plan) throws IOException, InterruptedException {
        this.directory = directory;
        this.plan = plan;
        this.tls = plan.isSecure() ? Optional.of(Tls.create(directory)) : Optional.empty();
        for (int i = 1; i <= plan.members(); i++) {
            Member member = new Member("n" + i, directory, plan.program(), tls);
            if (network != null) {
                network.addSender(member);
                member.advertisePeerPort(network.startProxyFor(member, member.peerPort()));
            }
            members.add(member);
        }
        String initialCluster =
                members.stream().map(member -> member + "=" + member.peerUrl()).collect(Collectors.joining(","));
        members.forEach(member -> member.setInitialCluster(initialCluster));
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /**
     * Gives each member its own file system before the first start. Returns the reason if this machine cannot do that.
     */
    public Optional<String> mountVolumePerMember() throws IOException, InterruptedException {
        Optional<String> unsupportedReason = Volume.unsupportedReason();
        if (unsupportedReason.isEmpty()) {
            for (Member member : members) {
                member.mountOwnVolume();
            }
        }
        return unsupportedReason;
    }

    /** Starts every member that is not running. */
    public void startAll() throws IOException {
        for (Member member : members) {
            member.start();
        }
    }

    /** Starts the plan's connected applications, and waits for them. The members must be serving. */
    void connectApplications() throws IOException, InterruptedException {
        applications.addAll(ConnectedApplications.create(plan.applications(), directory, members, network));
        if (plan.isSecure()) {
            ConnectedApplications.grantToken(this);
        }
        for (Member application : applications) {
            application.start();
        }
        awaitServing();
    }

    /** Returns whether the applications are clients of the members, instead of being the members. */
    public boolean hasConnectedApplications() {
        return plan.applications() > 0;
    }

    /** Returns the processes that use {@code fairlead-store}, including stopped ones. */
    public List<Member> applications() {
        return plan.program().isServer() ? applications : members;
    }

    /** Returns the members, followed by the connected applications. */
    List<Member> processes() {
        return Stream.concat(members.stream(), applications.stream()).toList();
    }

    /** Returns all members, including stopped ones. */
    public List<Member> members() {
        return members;
    }

    /**
     * Returns the network between the members, or empty if the operating system cannot identify the process that opened
     * a connection.
     */
    public Optional<Network> network() {
        return Optional.ofNullable(network);
    }

    /** Returns the members in random order. */
    public List<Member> shuffledMembers(RandomGenerator random) {
        List<Member> all = new ArrayList<>(members);
        for (int i = all.size() - 1; i > 0; i--) {
            all.set(i, all.set(random.nextInt(i + 1), all.get(i)));
        }
        return all;
    }

    /** Returns the fixed minority of members whose synced data a fault may destroy. */
    public List<Member> membersAllowedToLoseData() {
        return members.subList(0, (members.size() - 1) / 2);
    }

    /** Returns whether the members run on a JVM. */
    public boolean runsOnJvm() {
        return plan.program().isJava();
    }

    /** Returns the build to upgrade the members to, or empty if they already start with it. */
    public Optional<Program> upgradeProgram() {
        return plan.program().equals(plan.upgrade()) ? Optional.empty() : Optional.of(plan.upgrade());
    }

    /** Returns the member that claims to be the leader in the highest term, if any. */
    public Optional<Member> findLeader() throws InterruptedException {
        Optional<Member> leader = Optional.empty();
        long latest = 0;
        for (Member member : members) {
            JsonNode status = member.fetchStatus();
            boolean leads = status.path("leader")
                    .asText("")
                    .equals(status.at("/header/member_id").asText("none"));
            if (leads && termOf(status) > latest) {
                latest = termOf(status);
                leader = Optional.of(member);
            }
        }
        return leader;
    }

    /** Returns the highest term that any member reports. */
    public long fetchHighestTerm() throws InterruptedException {
        long latest = 0;
        for (Member member : members) {
            latest = Math.max(latest, termOf(member.fetchStatus()));
        }
        return latest;
    }

    private static long termOf(JsonNode status) {
        return status.path("raftTerm").asLong();
    }

    /**
     * Waits until all processes serve linearizable reads, restarting those that exited because of a fault.
     *
     * @throws NotServingException if a member exits unexpectedly, or is not ready after five minutes, which a busy
     *     machine may need
     */
    public void awaitServing() throws InterruptedException {
        for (Member member : processes()) {
            Condition serves = () -> {
                // Restart the other members too, because this one may need them for a quorum.
                restartAfterExpectedExits();
                return member.isServing() || !member.isRunning();
            };
            if (!serves.awaitTrue(TIMEOUT)) {
                throw new NotServingException(member + " did not become ready within " + TIMEOUT.toSeconds() + " s");
            }
            if (!member.isRunning()) {
                throw new NotServingException(member + " exited unexpectedly");
            }
        }
    }

    private void restartAfterExpectedExits() throws IOException {
        for (Member member : members) {
            member.restartAfterExpectedExit();
        }
    }

    /**
     * Restarts the members other than {@code excluded} that have exited because of a fault. Such an exit can come after
     * the fault is healed.
     */
    public void restartOtherExitedMembers(Member excluded) throws IOException {
        for (Member member : members) {
            if (member != excluded) {
                member.restartAfterExpectedExit();
            }
        }
    }

    /** Checks that no member has exited unless a fault caused it. */
    Verdict checkNoUnexpectedExits() {
        List<String> ended = processes().stream()
                .filter(member -> member.unexpectedExitCount() > 0)
                .map(member -> member + " exited unexpectedly, count: " + member.unexpectedExitCount())
                .toList();
        return ended.isEmpty()
                ? new Verdict.Linearizable(processes().size())
                : new Verdict.NotLinearizable(String.join("; ", ended));
    }

    /**
     * Authenticates later JSON gateway requests as the given user, whose password equals the name. An empty name sends
     * no credentials.
     */
    public void authenticateAs(String name) {
        user = name;
        members.forEach(member -> member.gateway().authenticateAs(name));
    }

    /** Enables authentication unless it is enabled, and makes all clients log in as {@value #ROOT}. */
    public void enableAuthentication() throws IOException, InterruptedException {
        if (user.isEmpty()) {
            postUntilApplied("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"root\"}");
            postUntilApplied("/v3/auth/role/add", "{\"name\":\"root\"}");
            postUntilApplied("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            postUntilApplied("/v3/auth/enable", "{}", "user name is empty");
            authenticateAs(ROOT);
            awaitServing();
        }
    }

    /** Whether a majority of the members is up and can reach each other in both directions. */
    public boolean hasMajorityUp() throws InterruptedException {
        List<Member> up = new ArrayList<>();
        for (Member member : members) {
            if (member.isUp()) {
                up.add(member);
            }
        }
        return up.stream()
                .anyMatch(source ->
                        up.stream().filter(other -> areConnected(source, other)).count() > members.size() / 2);
    }

    private boolean areConnected(Member source, Member other) {
        return source == other
                || network == null
                || !(network.linkBetween(source, other).isCut()
                        || network.linkBetween(other, source).isCut());
    }

    /** Returns the user that requests authenticate as, or an empty string if they send no credentials. */
    public String user() {
        return user;
    }

    /**
     * Creates a separate single-member cluster. Its member is not in {@link #members()}, but is killed when this
     * cluster closes. It runs the newer build, because an older one cannot open what this build restores.
     */
    public Member createStandaloneMember(String name) {
        Member member = new Member(name, directory, plan.upgrade(), tls);
        member.setInitialCluster(member + "=" + member.peerUrl());
        standaloneMembers.add(member);
        return member;
    }

    /**
     * Posts a JSON request to each member in turn until one succeeds.
     *
     * @throws IOException the last failure, if no member succeeds
     */
    public JsonNode postToAnyMember(String path, String body) throws IOException, InterruptedException {
        IOException last = new IOException("there are no members");
        for (Member member : members) {
            try {
                return member.gateway().post(path, body);
            } catch (IOException e) {
                last = e;
            }
        }
        throw last;
    }

    /** Creates a user, role, grant or token. On a busy machine, an attempt can time out and still take effect. */
    void postUntilApplied(String path, String body) throws IOException, InterruptedException {
        postUntilApplied(path, body, "already exists");
    }

    private void postUntilApplied(String path, String body, String errorIfApplied)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + SET_UP_TIMEOUT.toNanos();
        while (true) {
            try {
                postToAnyMember(path, body);
                return;
            } catch (IOException e) {
                if (String.valueOf(e.getMessage()).contains(errorIfApplied)) {
                    return;
                }
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Thread.sleep(Condition.POLL_MILLIS);
            }
        }
    }

    /** Kills the members and deletes their data when the JVM exits during a run. */
    private void cleanUpOnExit() {
        destroyAllMembers();
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            System.err.println(directory + " cannot be deleted: " + e);
        }
    }

    /** Kills all members permanently, and continues if the cleanup of one fails. */
    private void destroyAllMembers() {
        for (Member member :
                Stream.concat(processes().stream(), standaloneMembers.stream()).toList()) {
            try {
                member.killAndUnmountVolume();
            } catch (IOException e) {
                System.err.println(e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        destroyAllMembers();
        if (network != null) {
            network.close();
        }
        try {
            var unused = Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down. Block until it exits, so that failures caused by the shutdown hook are not
            // reported as bugs.
            LockSupport.parkNanos(Long.MAX_VALUE);
        }
    }
}
