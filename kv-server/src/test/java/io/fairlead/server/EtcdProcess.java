package io.fairlead.server;

import io.fairlead.kv.proto.StatusRequest;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberFlags;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** Runs a real etcd as a single-member cluster, and provides helpers for running etcdctl. */
public final class EtcdProcess implements AutoCloseable {
    private static final String NAME = "n0";

    private final int port = FreePort.next();
    private final MemberProcess process;
    private final GrpcTestClient calls;

    /** Starts etcd with a new data directory. Its log file is created next to that directory. */
    public EtcdProcess(Path data) throws IOException {
        this(data, "http://127.0.0.1:" + FreePort.next());
    }

    /** Starts etcd with a new or restored data directory and the given peer URL. */
    public EtcdProcess(Path data, String peerUrl) throws IOException {
        List<String> command = new ArrayList<>(List.of("etcd"));
        command.addAll(new MemberFlags(NAME, data, url(), peerUrl, NAME + "=" + peerUrl).toArguments());
        process = new MemberProcess(data.resolveSibling("etcd.log"));
        process.start(new ProcessBuilder(command));
        calls = new GrpcTestClient(port);
        Awaitility.await("etcd serves")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> calls.call(
                                        "etcdserverpb.Maintenance/Status",
                                        StatusRequest.getDefaultInstance(),
                                        StatusResponse.getDefaultInstance())
                                .getLeader()
                        != 0);
    }

    /** Returns whether etcd and etcdctl are installed. */
    public static boolean isInstalled() throws InterruptedException {
        return ClientProgram.runsSuccessfully(Map.of(), List.of("etcd", "--version"))
                && ClientProgram.runsSuccessfully(Map.of("ETCDCTL_API", "3"), List.of("etcdctl", "version"));
    }

    /** Restores a snapshot into a new etcd data directory. */
    public static void restoreSnapshot(Path snapshot, Path data, String peerUrl) throws Exception {
        runEtcdctl(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--name=" + NAME,
                "--data-dir=" + data,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=" + NAME + "=" + peerUrl);
    }

    /** Runs etcdctl and returns its output. Fails the test unless it exits with status 0. */
    public static String runEtcdctl(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("etcdctl"));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile("etcdctl", ".txt");
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
            builder.environment().put("ETCDCTL_API", "3");
            Process program = builder.start();
            if (!program.waitFor(60, TimeUnit.SECONDS) || program.exitValue() != 0) {
                program.destroyForcibly();
                throw new AssertionError(command + " failed: " + Files.readString(output));
            }
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    /** Returns the client address as {@code host:port}. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    public String url() {
        return "http://" + address();
    }

    public GrpcTestClient grpcClient() {
        return calls;
    }

    /** Kills etcd without a clean shutdown. */
    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        calls.close();
        process.stop(Duration.ofSeconds(60));
    }
}
