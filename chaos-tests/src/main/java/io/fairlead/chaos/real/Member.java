package io.fairlead.chaos.real;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberFlags;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Controls the server process of one member. Operations are allowed in any state; for example, killing a stopped member
 * does nothing. Thread-safe.
 */
public final class Member {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final Path disk;
    private final MemberProcess process;
    private final int clientPort = FreePort.next();
    private final int peerPort = FreePort.next();
    private final Optional<Tls> tls;
    private final String clientUrl;
    private final GatewayClient gateway;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> options = new ArrayList<>();
    private int advertisedPort = peerPort;
    private int zooKeeperPort;
    private String initialCluster = "";
    private boolean joinsExistingCluster;
    private Program program;
    private @Nullable Volume volume;
    private boolean paused;
    private boolean isExitExpected = true;
    private boolean isCorrupt;
    private int unexpectedExits;
    private boolean isDestroyed;

    Member(String name, Path directory, Program program, Optional<Tls> tls) {
        this.name = name;
        this.tls = tls;
        this.clientUrl = program.isServer() ? urlForPort(clientPort) : "http://127.0.0.1:" + clientPort;
        this.gateway = new GatewayClient(clientUrl, tls);
        tls.ifPresent(own -> options.addAll(own.serverOptions()));
        this.disk = directory.resolve(name);
        this.process = new MemberProcess(directory.resolve(name + ".log"));
        this.program = program;
    }

    public String name() {
        return name;
    }

    /** Returns the URL on which the member serves clients. */
    public String clientUrl() {
        return clientUrl;
    }

    int clientPort() {
        return clientPort;
    }

    String urlForPort(int port) {
        return (tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + port;
    }

    /** Returns the member's TLS certificate, or empty if TLS is disabled. */
    public Optional<Tls> tls() {
        return tls;
    }

    /** Enables the ZooKeeper port from the member's next start, and returns its address. */
    public synchronized String enableZooKeeperPort() {
        if (zooKeeperPort == 0) {
            zooKeeperPort = FreePort.next();
            options.add("--zookeeper-port=" + zooKeeperPort);
        }
        return "127.0.0.1:" + zooKeeperPort;
    }

    /** Adds a command-line option for the member's next starts. */
    public synchronized void addOption(String option) {
        if (!options.contains(option)) {
            options.add(option);
        }
    }

    /** Returns the URL that the member advertises to its peers. */
    public synchronized String peerUrl() {
        return urlForPort(advertisedPort);
    }

    /** Returns the port on which the member listens for peers. */
    int peerPort() {
        return peerPort;
    }

    /** Advertises a different peer port, such as that of a proxy, instead of the listening port. */
    synchronized void advertisePeerPort(int port) {
        advertisedPort = port;
    }

    /** Returns the member's data directory. */
    public Path dataDirectory() {
        return disk.resolve("data");
    }

    /** Returns the file that receives the process's output. */
    public Path logFile() {
        return process.logFile();
    }

    /** Returns a client for the member's JSON gateway. */
    public GatewayClient gateway() {
        return gateway;
    }

    /** Sets the program that the member runs from its next start. */
    public synchronized void setProgram(Program other) {
        program = other;
    }

    /** Returns whether the member runs this program from its next start. */
    public synchronized boolean runs(Program other) {
        return program.equals(other);
    }

    /** Adds environment variables for the member's next starts. */
    public synchronized void addEnvironment(Map<String, String> variables) {
        environment.putAll(variables);
    }

    /** Gives the member its own file system. Must be called before the first start. */
    public synchronized void mountOwnVolume() throws IOException, InterruptedException {
        if (volume == null) {
            volume = Volume.create(disk.resolveSibling(name + ".ext4"), disk);
        }
    }

    /** Returns the file system that {@link #mountOwnVolume} created. */
    public synchronized Volume volume() {
        if (volume == null) {
            throw new IllegalStateException(name + " has no volume");
        }
        return volume;
    }

    /** Deletes the data directory. The member must be stopped. */
    public void wipeData() throws IOException {
        Directories.delete(dataDirectory());
    }

    /** Sets the value of {@code --initial-cluster}. */
    synchronized void setInitialCluster(String initialMembers) {
        initialCluster = initialMembers;
    }

    /** Makes the member join the existing cluster when it starts without data. */
    public synchronized void setJoinExistingCluster() {
        joinsExistingCluster = true;
    }

    /** Starts the process unless it is already running. */
    public synchronized void start() throws IOException {
        if (isRunning() || isDestroyed) {
            return;
        }
        List<String> command = new ArrayList<>(program.command());
        command.addAll(new MemberFlags(name, dataDirectory(), clientUrl, peerUrl(), initialCluster)
                .set("--listen-peer-urls", urlForPort(peerPort))
                .toArguments());
        if (joinsExistingCluster) {
            command.add("--initial-cluster-state=existing");
        }
        command.addAll(options);
        countUnexpectedExit();
        isExitExpected = isCorrupt;
        paused = false;
        Files.createDirectories(disk);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        process.start(builder);
    }

    /** Restarts the process if it has exited because of a fault. The exit can come after the fault is healed. */
    synchronized void restartAfterExpectedExit() throws IOException {
        if (isExitExpected) {
            start();
        }
    }

    private void countUnexpectedExit() {
        unexpectedExits = unexpectedExitCount();
        isExitExpected = true;
    }

    /** Marks an exit of the current process as expected, so that it does not fail the run. */
    public synchronized void markExitExpected() {
        isExitExpected = true;
    }

    /** Sets whether the member's files are corrupt. While they are, every failed start counts as expected. */
    public synchronized void setCorrupt(boolean corrupt) {
        isCorrupt = corrupt;
    }

    /** Returns how often the process exited without an injected fault as the cause. */
    synchronized int unexpectedExitCount() {
        return unexpectedExits + (isExitExpected || isRunning() ? 0 : 1);
    }

    /** Returns whether the process is alive, even if it is paused. */
    public boolean isRunning() {
        return process.isRunning();
    }

    /** Returns the ID of the current or most recent process, or 0 before the first start. */
    public long pid() {
        return process.pid();
    }

    /** Returns whether the process is alive and not paused. */
    public synchronized boolean isRunningAndNotPaused() {
        return isRunning() && !paused;
    }

    /** Kills the process with SIGKILL. */
    public synchronized void kill() {
        countUnexpectedExit();
        process.kill();
    }

    /** Stops the process with SIGTERM, and kills it if it has not exited after 30 seconds. */
    public synchronized void stop() throws IOException, InterruptedException {
        resume();
        if (isRunning()) {
            isExitExpected = true;
            process.stop(STOP_TIMEOUT);
        }
        kill();
    }

    /** Suspends the process with SIGSTOP. */
    public synchronized void pause() throws IOException, InterruptedException {
        if (isRunningAndNotPaused()) {
            process.pause();
            paused = true;
        }
    }

    /** Resumes a suspended process with SIGCONT. */
    public synchronized void resume() throws IOException, InterruptedException {
        if (isRunning() && paused) {
            process.resume();
            paused = false;
        }
    }

    /** Kills the process, prevents further starts, and unmounts the member's volume. */
    synchronized void killAndUnmountVolume() throws IOException, InterruptedException {
        isDestroyed = true;
        kill();
        if (volume != null) {
            volume.unmount();
            volume = null;
        }
    }

    /** Returns whether the member responds to HTTP requests and its disk is not full. It need not have a leader. */
    boolean isUp() throws InterruptedException {
        Volume own;
        synchronized (this) {
            own = volume;
        }
        try {
            if (!isRunningAndNotPaused() || (own != null && own.isFull())) {
                return false;
            }
            gateway().get("/version");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns whether {@code /health} succeeds, which in etcd and in all Fairlead releases requires a linearizable
     * read.
     */
    public boolean isServing() throws InterruptedException {
        try {
            gateway().get("/health");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the member's status response, or a missing node if the member does not respond. */
    public JsonNode fetchStatus() throws InterruptedException {
        try {
            return isRunningAndNotPaused() ? gateway().post("/v3/maintenance/status", "{}") : MissingNode.getInstance();
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
