package io.fairlead.bench.stage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.fairlead.server.adapter.nacos.proto.Metadata;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.embedded.EmbeddedKv;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Like {@link RegistryRequests}, for Nacos' gRPC API. Its clients send no heartbeats for their instances. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 3, time = 2)
@Fork(
        value = 1,
        jvmArgsAppend = {"-XX:TieredStopAtLevel=1", "-Dio.netty.leakDetection.level=disabled"})
public class NacosRequests {
    /** A Dubbo provider registers each of its interfaces as a service. */
    private static final int SERVICES_PER_CLIENT = 200;

    private static final byte[] STREAM = BlockingGrpc.headersOf("/BiRequestStream/requestBiStream");
    private static final byte[] REQUEST = BlockingGrpc.headersOf("/Request/request");
    private static final byte[] SUCCESS = "\"resultCode\":200".getBytes(US_ASCII);

    private final List<BlockingGrpc> clients = new ArrayList<>();
    private @Nullable EmbeddedKv cluster;
    private int instances;

    /** Starts a member. */
    @Setup
    public void start() {
        cluster = EmbeddedKv.start();
    }

    /** Stops the member. */
    @TearDown
    public void stop() throws IOException {
        requireNonNull(cluster).close();
        for (BlockingGrpc client : clients) {
            client.close();
        }
    }

    /** Registers a new ephemeral instance. */
    @Benchmark
    public void register() throws IOException {
        int service = instances++ % SERVICES_PER_CLIENT;
        if (service == 0) {
            BlockingGrpc client =
                    new BlockingGrpc(requireNonNull(cluster).endpoints().get(0));
            clients.add(client);
            client.call(STREAM, payload("ConnectionSetupRequest", "{\"abilityTable\":{}}"), false, new byte[0]);
        }
        String json = "{\"type\":\"registerInstance\",\"serviceName\":\"s" + service
                + "\",\"instance\":{\"ip\":\"127.0.0.1\",\"port\":" + clients.size() + ",\"metadata\":"
                + RegistryRequests.METADATA + "}}";
        if (!clients.get(clients.size() - 1).call(REQUEST, payload("InstanceRequest", json), true, SUCCESS)) {
            throw new IOException("registration " + instances + " was refused");
        }
    }

    private static byte[] payload(String type, String json) {
        return Payload.newBuilder()
                .setMetadata(Metadata.newBuilder().setType(type))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(json)))
                .build()
                .toByteArray();
    }
}
