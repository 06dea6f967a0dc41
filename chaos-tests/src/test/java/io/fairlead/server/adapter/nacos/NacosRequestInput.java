package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.FuzzedMember;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.api.http.WebInput;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Fuzz targets that send complete Nacos requests to a running member. */
public final class NacosRequestInput {
    private static final String INSTANCE = "serviceName=G@@a&ip=127.0.0.1&port=80&clusterName=c&namespaceId=n";
    private static final String DOCUMENT = "dataId=a.yml&group=G&tenant=n";
    /**
     * Sample form requests, each with its route on the first line. Only these routes are called, so no input can
     * request a UDP push.
     */
    private static final List<String> FORMS = List.of(
            "POST /nacos/v1/ns/instance\n" + INSTANCE + "&weight=1.5&ephemeral=true&metadata={\"a\":\"b\"}",
            "PUT /nacos/v1/ns/instance\n" + INSTANCE + "&enabled=false&metadata=a=b,c=d",
            "PUT /nacos/v1/ns/instance/beat\n" + INSTANCE
                    + "&beat={\"ip\":\"127.0.0.1\",\"port\":80,\"cluster\":\"c\"}",
            "GET /nacos/v1/ns/instance\n" + INSTANCE,
            "DELETE /nacos/v2/ns/instance\n" + INSTANCE,
            "POST /nacos/v1/ns/service\nserviceName=a&protectThreshold=0.5&metadata={\"a\":\"b\"}",
            "GET /nacos/v1/ns/service/list\npageNo=1&pageSize=10&groupName=G",
            "GET /nacos/v1/ns/catalog/instances\npageNo=1&pageSize=10&" + INSTANCE,
            "POST /nacos/v1/cs/configs\n" + DOCUMENT + "&type=yaml&content=a:+1",
            "GET /nacos/v1/cs/configs\n" + DOCUMENT,
            "GET /nacos/v1/cs/history\n" + DOCUMENT + "&pageNo=1&pageSize=10",
            "DELETE /nacos/v1/cs/configs\n" + DOCUMENT);

    private static final String SERVICE_JSON = "'namespace':'n','groupName':'G','serviceName':'a'";
    private static final String INSTANCE_JSON =
            "{'ip':'127.0.0.1','port':80,'weight':1.5,'ephemeral':true,'metadata':{'a':'b'}}";
    private static final String DOCUMENT_JSON = "'dataId':'a.yml','group':'G','tenant':'n'";
    /** Sample gRPC payloads, each with its type on the first line. */
    private static final List<String> PAYLOADS = List.of(
            "InstanceRequest\n{" + SERVICE_JSON + ",'type':'registerInstance','instance':" + INSTANCE_JSON + "}",
            "PersistentInstanceRequest\n{" + SERVICE_JSON + ",'type':'deregisterInstance','instance':" + INSTANCE_JSON
                    + "}",
            "BatchInstanceRequest\n{" + SERVICE_JSON + ",'type':'batchRegisterInstance','instances':[" + INSTANCE_JSON
                    + "]}",
            "SubscribeServiceRequest\n{" + SERVICE_JSON + ",'subscribe':true,'clusters':'c,d'}",
            "ServiceQueryRequest\n{" + SERVICE_JSON + ",'healthyOnly':true,'cluster':'c'}",
            "ServiceListRequest\n{" + SERVICE_JSON + ",'pageNo':1,'pageSize':10}",
            "ConfigPublishRequest\n{" + DOCUMENT_JSON + ",'content':'a: 1','casMd5':'','additionMap':{'type':'yaml'}}",
            "ConfigQueryRequest\n{" + DOCUMENT_JSON + ",'tag':'t','headers':{'accessToken':''}}",
            "ConfigBatchListenRequest\n{'listen':true,'configListenContexts':[{" + DOCUMENT_JSON + ",'md5':'f00'}]}",
            "ConfigRemoveRequest\n{" + DOCUMENT_JSON + "}",
            "ConnectionSetupRequest\n{'abilityTable':{}}",
            "NotifySubscriberResponse\n{'requestId':'1'}");

    private NacosRequestInput() {}

    /** Returns fuzz targets for HTTP forms and gRPC payloads. */
    public static List<Decoder> decoders() {
        return List.of(
                FuzzedMember.newTextFuzzTarget(
                        "nacos: forms", NacosRequestInput::sendForm, FORMS.toArray(String[]::new)),
                FuzzedMember.newTextFuzzTarget(
                        "nacos: gRPC payloads",
                        NacosRequestInput::sendPayload,
                        PAYLOADS.stream()
                                .map(sample -> sample.replace('\'', '"'))
                                .toArray(String[]::new)));
    }

    private static void sendForm(FuzzedMember member, byte[] input) throws Exception {
        String[] lines = new String(input, UTF_8).split("\n", 2);
        if (lines.length == 2 && FORMS.stream().anyMatch(sample -> sample.startsWith(lines[0] + "\n"))) {
            String[] route = lines[0].split(" ", 2);
            // Force an ephemeral instance, because a persistent one would be probed. A parameter's first value takes
            // precedence.
            byte[] form = ("ephemeral=true&" + lines[1]).getBytes(UTF_8);
            member.sendHttp(route[0], route[1], Map.of(), new WebInput.Field("", ""), form);
        }
    }

    /** Sends the payload as a request, and then on the stream of its connection. */
    private static void sendPayload(FuzzedMember member, byte[] input) throws Exception {
        String[] lines = new String(input, UTF_8).split("\n", 2);
        if (lines.length == 2 && !registersPersistentInstance(lines[0], lines[1])) {
            byte[] payload = encodeGrpcPayload(lines[0], lines[1]);
            var stream = member.sendGrpc(
                    "BiRequestStream/requestBiStream",
                    encodeGrpcPayload("ConnectionSetupRequest", "{\"abilityTable\":{}}"));
            member.sendGrpc("Request/request", payload).cancel("done", null);
            stream.sendMessage(payload);
            // The connection delivers in order, so the stream's message has been read when this is answered.
            member.sendGrpc("Request/request", encodeGrpcPayload("HealthCheckRequest", "{}"))
                    .cancel("done", null);
            stream.cancel("done", null);
        }
    }

    /** Returns whether a payload may register a persistent instance, whose address the member would probe. */
    private static boolean registersPersistentInstance(String type, String json) {
        try {
            return type.equals("PersistentInstanceRequest")
                    && !Json.MAPPER.readTree(json).path("type").asText().startsWith("deregister");
        } catch (IOException e) {
            return true;
        }
    }

    private static byte[] encodeGrpcPayload(String type, String json) {
        Payload.Builder payload = Payload.newBuilder();
        payload.getMetadataBuilder().setType(type);
        payload.getBodyBuilder().setValue(ByteString.copyFromUtf8(json));
        return payload.build().toByteArray();
    }
}
