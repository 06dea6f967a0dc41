package io.fairlead.chaos.real;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One member as a process of its own. What is done to it can be done in any state: who is down stays down when it is
 * killed.
 *
 * <p><b>Threads:</b> any.
 */
public final class Member {
    private static final long STOP_SECONDS = 30;

    private final String name;
    private final Path disk;
    private final Path log;
    private final int clientPort = FreePort.next();
    private final int peerPort = FreePort.next();
    private final Optional<Tls> tls;
    private final Gateway gateway;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> options = new ArrayList<>();
    private int advertisedPort = peerPort;
    private int zooKeeperPort;
    private String initialCluster = "";
    private boolean joins;
    private Program program;
    private volatile @Nullable Process process;
    private @Nullable Volume volume;
    private boolean paused;
    private boolean mayEnd = true;
    private boolean isDamaged;
    private int collapses;
    private boolean retired;

    Member(String name, Path directory, Program program, Optional<Tls> tls) {
        this.name = name;
        this.tls = tls;
        this.gateway = new Gateway(url(clientPort), tls);
        tls.ifPresent(own -> options.addAll(own.serverOptions()));
        this.disk = directory.resolve(name);
        this.log = directory.resolve(name + ".log");
        this.program = program;
    }

    /** What the cluster calls it. */
    public String name() {
        return name;
    }

    /** Where its clients reach it. */
    public String clientUrl() {
        return url(clientPort);
    }

    private String url(int port) {
        return (tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + port;
    }

    /** The certificate of its ports; empty if they do not use TLS. */
    public Optional<Tls> tls() {
        return tls;
    }

    /** Has it serve clients of ZooKeeper from its next start on, and answers where. */
    public synchronized String serveZooKeeper() {
        if (zooKeeperPort == 0) {
            zooKeeperPort = FreePort.next();
            options.add("--zookeeper-port=" + zooKeeperPort);
        }
        return "127.0.0.1:" + zooKeeperPort;
    }

    /** Turns self-preservation off from its next start on. */
    public synchronized void disableSelfPreservation() {
        String option = "--registry-self-preservation=false";
        if (!options.contains(option)) {
            options.add(option);
        }
    }

    /** Where its peers look for it. */
    public synchronized String peerUrl() {
        return url(advertisedPort);
    }

    /** Where it listens for its peers. */
    int peerPort() {
        return peerPort;
    }

    /** Says that its peers do not find it where it listens. */
    synchronized void advertise(int port) {
        advertisedPort = port;
    }

    /** Where it keeps its data. */
    public Path data() {
        return disk.resolve("data");
    }

    /** What it prints. */
    public Path log() {
        return log;
    }

    /** Its methods as JSON over HTTP. */
    public Gateway gateway() {
        return gateway;
    }

    /** Says what it runs from its next start on. */
    public synchronized void runs(Program other) {
        program = other;
    }

    /** Says what its environment has from its next start on. */
    public synchronized void hasEnvironment(Map<String, String> variables) {
        environment.clear();
        environment.putAll(variables);
    }

    /** Gives it a file system of its own, before its first start. */
    public synchronized void useVolume() throws IOException, InterruptedException {
        if (volume == null) {
            volume = Volume.create(disk.resolveSibling(name + ".ext4"), disk);
        }
    }

    /** Its own file system. */
    public synchronized Volume volume() {
        if (volume == null) {
            throw new IllegalStateException(name + " has no volume");
        }
        return volume;
    }

    /** Loses its data. It must not run. */
    public void wipe() throws IOException {
        Directories.delete(data());
    }

    /** Says with which members it founds a cluster, in etcd's notation. */
    synchronized void belongsTo(String founders) {
        initialCluster = founders;
    }

    /** Says that it joins its cluster when it starts without data. */
    public synchronized void joins() {
        joins = true;
    }

    /** Starts it, unless it runs. */
    public synchronized void start() throws IOException {
        if (isRunning() || retired) {
            return;
        }
        List<String> command = new ArrayList<>(program.command());
        command.addAll(List.of("--name", name, "--data-dir", data().toString()));
        command.addAll(List.of("--listen-client-urls", clientUrl(), "--advertise-client-urls", clientUrl()));
        command.addAll(List.of("--listen-peer-urls", url(peerPort)));
        command.addAll(List.of("--initial-advertise-peer-urls", peerUrl()));
        command.addAll(List.of("--initial-cluster", initialCluster));
        if (joins) {
            command.add("--initial-cluster-state=existing");
        }
        command.addAll(options);
        noteCollapse();
        mayEnd = isDamaged;
        paused = false;
        Files.createDirectories(disk);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        process = builder.start();
    }

    /** Starts it if it has ended, and had a reason to. That may be a while after the reason is gone. */
    synchronized void startIfItMightEnd() throws IOException {
        if (mayEnd) {
            start();
        }
    }

    private void noteCollapse() {
        collapses += mayEnd || isRunning() ? 0 : 1;
        mayEnd = true;
    }

    /** Says that it is right for it to end by itself, until its next start. */
    public synchronized void mayEnd() {
        mayEnd = true;
    }

    /** Says whether its files are damaged: then it is right for it to refuse each start, whoever starts it. */
    public synchronized void setDamaged(boolean damaged) {
        isDamaged = damaged;
    }

    /** How often it was found to have ended by itself, though nothing gave it a reason. */
    synchronized int collapses() {
        return collapses;
    }

    /** Tells if there is a process, be it paused. */
    public boolean isRunning() {
        Process last = process;
        return last != null && last.isAlive();
    }

    /** The number of its process, be it the last one; 0 before its first start. */
    public long pid() {
        Process last = process;
        return last == null ? 0 : last.pid();
    }

    /** Tells if it can answer. */
    public synchronized boolean isAwake() {
        return isRunning() && !paused;
    }

    /** Ends it without a warning (SIGKILL). */
    public synchronized void kill() throws InterruptedException {
        noteCollapse();
        Process last = process;
        if (last != null) {
            last.destroyForcibly().waitFor();
        }
    }

    /** Asks it to end (SIGTERM); after half a minute it has no choice. */
    public synchronized void stop() throws IOException, InterruptedException {
        resume();
        Process last = process;
        if (last != null && last.isAlive()) {
            mayEnd = true;
            last.destroy();
            last.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
        }
        kill();
    }

    /** Stops its clock and everything else (SIGSTOP). */
    public synchronized void pause() throws IOException, InterruptedException {
        if (isAwake()) {
            signal("STOP");
            paused = true;
        }
    }

    /** Lets it go on as if no time had passed. */
    public synchronized void resume() throws IOException, InterruptedException {
        if (isRunning() && paused) {
            signal("CONT");
            paused = false;
        }
    }

    private void signal(String signal) throws IOException, InterruptedException {
        Shell.run("kill", "-" + signal, Long.toString(pid()));
    }

    /** Ends it for good. */
    synchronized void retire() throws IOException, InterruptedException {
        retired = true;
        kill();
        if (volume != null) {
            volume.unmount();
            volume = null;
        }
    }

    /** Whether it runs, has finished starting, and has a disk that it can write to. It may lack a leader. */
    boolean isUp() throws InterruptedException {
        Volume own;
        synchronized (this) {
            own = volume;
        }
        try {
            if (!isAwake() || (own != null && own.isFull())) {
                return false;
            }
            gateway().get("/version");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Tells if it answers linearizable reads: that is what etcd and all builds of ours call healthy. */
    public boolean isServing() throws InterruptedException {
        try {
            gateway().get("/health");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** What it says of itself; nothing if it does not answer. */
    public JsonNode status() throws InterruptedException {
        try {
            return isAwake() ? gateway().post("/v3/maintenance/status", "{}") : MissingNode.getInstance();
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
