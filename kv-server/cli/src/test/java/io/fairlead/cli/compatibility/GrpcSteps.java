package io.fairlead.cli.compatibility;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.rpc.Rpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Makes the gRPC calls of a script: those of etcd, xDS and Nacos. */
final class GrpcSteps implements AutoCloseable {
    private final RecordedMember member;
    private final ManagedChannel channel;
    private @Nullable Call nacosPushes;

    GrpcSteps(RecordedMember member) {
        this.member = member;
        channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", member.ports.client(), InsecureChannelCredentials.create())
                .build();
    }

    /** A call that has sent one request. */
    private final class Call extends ClientCall.Listener<Message> {
        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        private final ClientCall<Message, Message> call;

        Call(Rpc rpc, Message request, String token) {
            member.called.add("grpc " + rpc.name());
            call = channel.newCall(
                    MethodDescriptor.newBuilder(
                                    ProtoUtils.marshaller(rpc.request()), ProtoUtils.marshaller(rpc.response()))
                            .setFullMethodName(rpc.name())
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .build(),
                    CallOptions.DEFAULT.withDeadlineAfter(RecordedMember.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            Metadata headers = new Metadata();
            if (!token.isEmpty()) {
                headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
            }
            call.start(this, headers);
            call.request(Integer.MAX_VALUE);
            call.sendMessage(request);
            if (rpc instanceof Rpc.UnaryRpc<?>) {
                call.halfClose();
            }
        }

        @Override
        public void onMessage(Message message) {
            received.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            received.add(status);
        }

        void read(int count, Result result) throws InterruptedException, IOException {
            for (int i = 0; i < count; i++) {
                Object next = received.take();
                if (next instanceof Status status) {
                    result.isFailure = !status.isOk();
                    result.put("status", status.getCode());
                    result.put("message", String.valueOf(status.getDescription()));
                    return;
                }
                put("body/" + i, next, result);
            }
        }
    }

    private Rpc find(String suffix) {
        return member.server.rpcs().all().stream()
                .filter(rpc -> ("." + rpc.name()).endsWith("." + suffix))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no gRPC method " + suffix));
    }

    private Message requestOf(Step step) throws IOException {
        Message.Builder request = find(step.target()).request().newBuilderForType();
        TextFormat.merge(step.body(), request);
        return request.build();
    }

    void call(Step step, Result result) throws IOException, InterruptedException {
        Call started = new Call(find(step.target()), requestOf(step), step.token());
        started.read(step.value("messages").map(Integer::parseInt).orElse(Integer.MAX_VALUE), result);
        started.call.cancel("the step is over", null);
    }

    /** Makes the same call through etcd's gateway. */
    void callGateway(Step step, HttpSteps http, Result result) throws IOException, InterruptedException {
        String name = find(step.target()).name();
        String path = member.gateway.keySet().stream()
                .filter(one -> name.equals(member.gateway.get(one)))
                .min(Comparator.comparingInt(String::length))
                .orElseThrow();
        http.send(
                step,
                "POST",
                path,
                JsonFormat.printer().preservingProtoFieldNames().print(requestOf(step)),
                result);
    }

    /** Sends a Nacos request, or with the target {@code push}, reads what the server sends next. */
    void callNacos(Step step, Result result) throws IOException, InterruptedException {
        Payload.Builder payload =
                Payload.newBuilder().setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(step.body())));
        payload.getMetadataBuilder()
                .setType(step.target())
                .setClientIp("127.0.0.1")
                .putHeaders("accessToken", step.token());
        if (step.target().equals("ConnectionSetupRequest")) {
            nacosPushes = new Call(find("BiRequestStream/requestBiStream"), payload.build(), "");
            nacosPushes.read(1, result);
        } else if (step.target().equals("push")) {
            Objects.requireNonNull(nacosPushes).read(1, result);
        } else {
            new Call(find("Request/request"), payload.build(), "").read(2, result);
            result.isFailure |= !"200".equals(result.fields.get("body/0/body/value/resultCode"));
        }
    }

    private static void put(String path, Object value, Result result) throws IOException {
        if (value instanceof Any resource && !resource.getTypeUrl().isEmpty()) {
            result.put(
                    path,
                    resource.getTypeUrl() + " "
                            + TextFormat.printer()
                                    .printToString(UnknownFieldSet.parseFrom(resource.getValue()))
                                    .replaceAll("\\s+", " "));
        } else if (value instanceof Message message) {
            // Fields with default values are included, so that a change from false to true is not taken for a new
            // field.
            for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
                put(
                        path + "/" + field.getName(),
                        field.hasPresence() && !message.hasField(field) ? "unset" : message.getField(field),
                        result);
            }
        } else if (value instanceof List<?> list) {
            result.put(path, "array of " + list.size());
            for (int i = 0; i < list.size(); i++) {
                put(path + "/" + i, list.get(i), result);
            }
        } else if (value instanceof Long number && number < -1) {
            result.put(path, Long.toUnsignedString(number));
        } else {
            result.putText(path, value instanceof ByteString bytes ? bytes.toStringUtf8() : value.toString());
        }
    }

    /** Each build is called with its own message classes, so only this list shows a changed field number. */
    void listFields(Result result) {
        for (Rpc rpc : member.server.rpcs().all()) {
            describe(rpc.request().getDescriptorForType(), result);
            describe(rpc.response().getDescriptorForType(), result);
        }
    }

    private static void describe(Descriptor type, Result result) {
        for (FieldDescriptor field : type.getFields()) {
            boolean isNew = result.fields.put(
                            field.getFullName() + "=" + field.getNumber(),
                            field.getType() + (field.isRepeated() ? "[]" : ""))
                    == null;
            if (isNew && field.getType() == FieldDescriptor.Type.MESSAGE) {
                describe(field.getMessageType(), result);
            } else if (field.getType() == FieldDescriptor.Type.ENUM) {
                field.getEnumType()
                        .getValues()
                        .forEach(one -> result.put(one.getFullName() + "=" + one.getNumber(), "constant"));
            }
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
