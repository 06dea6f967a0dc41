package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Fuzz targets for requests from Eureka clients and peer servers. */
public final class EurekaInput {
    private static final String JSON =
            "{\"instance\":{\"instanceId\":\"i-1\",\"hostName\":\"orders-1\",\"app\":\"ORDERS\","
                    + "\"ipAddr\":\"10.0.0.1\",\"status\":\"UP\",\"overriddenStatus\":\"UNKNOWN\",\"port\":{\"$\":8080,"
                    + "\"@enabled\":\"true\"},\"dataCenterInfo\":{\"name\":\"Amazon\",\"metadata\":{\"instance-id\":\"i-1\"}},"
                    + "\"leaseInfo\":{\"durationInSecs\":90},\"metadata\":{\"zone\":\"a\",\"x\":{\"y\":[1,null]}}}}";
    private static final String XML = "<?xml version=\"1.0\"?><instance><instanceId>i-1</instanceId><hostName>orders-1"
            + "</hostName><app>ORDERS</app><ipAddr>10.0.0.1</ipAddr><port enabled=\"true\">8080</port><dataCenterInfo>"
            + "<name>MyOwn</name></dataCenterInfo><metadata><a__b_.0041>&lt;c&gt;<![CDATA[d]]></a__b_.0041></metadata>"
            + "</instance>";

    private static final String BATCH =
            "{\"replicationList\":[{\"appName\":\"ORDERS\",\"id\":\"i-1\",\"lastDirtyTimestamp\":1,\"action\":\"Register\","
                    + JSON.replaceFirst("\\{\"instance\"", "\"instanceInfo\"")
                    + ",{\"appName\":\"ORDERS\",\"id\":\"i-1\",\"status\":\"DOWN\",\"action\":\"StatusUpdate\"},"
                    + "{\"appName\":\"ORDERS\",\"id\":\"i-1\",\"action\":\"Heartbeat\"}]}";

    private EurekaInput() {}

    /** Returns fuzz targets for registrations in JSON or XML, and for peer replication batches. */
    public static List<Decoder> decoders() {
        return List.of(
                Decoder.withTextSamples("eureka: registrations", WebException.class, EurekaInput::roundTrip, JSON, XML),
                Decoder.withTextSamples(
                        "eureka: peer replication", WebException.class, EurekaInput::parseReplicationBatch, BATCH));
    }

    private static byte @Nullable [] parseReplicationBatch(byte[] input) {
        for (JsonNode message : EurekaBodyParser.parse(input).path("replicationList")) {
            var unused = ReplicationMessage.parse(RegistryScope.DEFAULT, message);
        }
        return null;
    }

    /**
     * Parses a registration and renders it again, because other clients must be able to parse the rendered instance.
     */
    private static byte[] roundTrip(byte[] input) {
        JsonNode body = EurekaBodyParser.parse(input);
        Instance instance = InstanceInfoParser.parse("orders", body.path("instance"));
        ObjectNode document = InstanceInfoJson.full(new RegisteredInstance(instance, 0, 1), ActionType.ADDED);
        return JsonNodeFactory.instance
                .objectNode()
                .<ObjectNode>set("instance", document)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    }
}
