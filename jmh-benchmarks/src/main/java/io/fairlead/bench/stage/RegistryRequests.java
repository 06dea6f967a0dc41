package io.fairlead.bench.stage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.fairlead.server.embedded.EmbeddedKv;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the allocation of one member per registry request. Run it with {@code -prof gc}, which counts all threads.
 * The client is a plain socket, so that it allocates little more than the request. As in a member with default options,
 * the optimizing compiler is disabled, and removes no allocations.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 3, time = 2)
@Fork(
        value = 1,
        jvmArgsAppend = {"-XX:TieredStopAtLevel=1", "-Dio.netty.leakDetection.level=disabled"})
public class RegistryRequests {

    private static final int INSTANCES_PER_SERVICE = 20;
    static final String METADATA = "{\"version\":\"1.2.0\",\"team\":\"shop\",\"stage\":\"blue\"}";
    private static final String LENGTH = "content-length: ";

    /** The API that the requests use. */
    @Param({"native", "consul"})
    public String api = "native";

    private final Socket socket = new Socket();
    private final StringBuilder head = new StringBuilder();
    private final byte[] body = new byte[1 << 20];
    private InputStream in = InputStream.nullInputStream();
    private OutputStream out = OutputStream.nullOutputStream();
    private @Nullable EmbeddedKv cluster;
    private int instances;

    /** Starts a member, and registers one service. */
    @Setup
    public void start() throws IOException {
        cluster = EmbeddedKv.start();
        URI endpoint = cluster.endpoints().get(0);
        socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
        in = new BufferedInputStream(socket.getInputStream());
        out = socket.getOutputStream();
        while (instances < INSTANCES_PER_SERVICE) {
            register();
        }
    }

    /** Stops the member. */
    @TearDown
    public void stop() throws IOException {
        socket.close();
        requireNonNull(cluster).close();
    }

    /** Registers a new instance with a TTL. */
    @Benchmark
    public int register() throws IOException {
        int id = instances++;
        int service = id / INSTANCES_PER_SERVICE;
        return isNative()
                ? send(
                        "PUT /registry/v1/services/s" + service + "/instances/i" + id,
                        "{\"host\":\"127.0.0.1\",\"port\":80,\"ttlSeconds\":3600,\"metadata\":" + METADATA + "}")
                : send(
                        "PUT /v1/agent/service/register",
                        "{\"Name\":\"s" + service + "\",\"ID\":\"i" + id + "\",\"Port\":80,\"Meta\":" + METADATA
                                + ",\"Check\":{\"TTL\":\"1h\",\"Status\":\"passing\"}}");
    }

    /** Renews the TTL of an instance. */
    @Benchmark
    public int heartbeat() throws IOException {
        return send(
                isNative()
                        ? "POST /registry/v1/services/s0/instances/i0/heartbeat"
                        : "PUT /v1/agent/check/pass/service:i0",
                "");
    }

    /** Reads an unchanged service with 20 instances. */
    @Benchmark
    public int lookup() throws IOException {
        return send(isNative() ? "GET /registry/v1/services/s0?available" : "GET /v1/health/service/s0?passing", "");
    }

    private boolean isNative() {
        return api.equals("native");
    }

    /** Returns the length of the response body. */
    private int send(String request, String json) throws IOException {
        out.write((request + " HTTP/1.1\r\nhost: localhost\r\n" + LENGTH + json.length() + "\r\n\r\n" + json)
                .getBytes(US_ASCII));
        head.setLength(0);
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("no response to " + request);
            }
            head.append((char) next);
        }
        if (head.indexOf("HTTP/1.1 2") != 0) {
            throw new IOException(request + " failed: " + head);
        }
        int at = head.indexOf(LENGTH);
        return at < 0
                ? 0
                : in.readNBytes(body, 0, Integer.parseInt(head, at + LENGTH.length(), head.indexOf("\r", at), 10));
    }
}
