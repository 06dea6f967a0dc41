package io.fairlead.server.adapter.grpc;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.fairlead.server.api.proto.reflection.v1.ErrorResponse;
import io.fairlead.server.api.proto.reflection.v1.ExtensionNumberResponse;
import io.fairlead.server.api.proto.reflection.v1.FileDescriptorResponse;
import io.fairlead.server.api.proto.reflection.v1.ListServiceResponse;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionRequest;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionResponse;
import io.fairlead.server.api.proto.reflection.v1.ServiceResponse;
import io.fairlead.server.api.proto.reflection.v1alpha.ReflectionProto;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** gRPC server reflection for the etcd services and the standard gRPC services. <b>Threads:</b> any. */
public final class ReflectionService {
    private final Rpcs rpcs;
    private @Nullable ProtoFiles files;

    private ReflectionService(Rpcs rpcs) {
        this.rpcs = rpcs;
    }

    /**
     * Registers the service, which describes the methods that {@code rpcs} has when it is queried. It has two names, v1
     * and v1alpha, with the same wire format.
     */
    public static void addTo(Rpcs rpcs) {
        ReflectionService service = new ReflectionService(rpcs);
        for (String version : new String[] {"v1", "v1alpha"}) {
            rpcs.streaming(
                    "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo",
                    ServerReflectionRequest.getDefaultInstance(),
                    ServerReflectionResponse.getDefaultInstance(),
                    (caller, responses) -> service.new ReflectionCall(responses));
        }
    }

    private final class ReflectionCall implements Requests<ServerReflectionRequest> {
        private final Responses responses;
        private boolean hasFailed;

        ReflectionCall(Responses responses) {
            this.responses = responses;
        }

        @Override
        public void next(ServerReflectionRequest request) {
            if (hasFailed) {
                return;
            }
            try {
                GrpcLimits.REFLECTION_REQUEST.check(request.getSerializedSize());
                // A request of 20 bytes can have a response of 50 KB, so flow control alone is not enough.
                GrpcLimits.UNREAD_REFLECTION.check(responses.waitingBytes());
                responses.send(handle(request).toByteArray());
            } catch (LimitExceededException e) {
                hasFailed = true;
                responses.fail(new RpcError(Code.RESOURCE_EXHAUSTED, e.getMessage()));
            }
        }

        @Override
        public void end() {
            responses.end();
        }
    }

    private ServerReflectionResponse handle(ServerReflectionRequest request) {
        ServerReflectionResponse.Builder response = ServerReflectionResponse.newBuilder()
                .setValidHost(request.getHost())
                .setOriginalRequest(request);
        switch (request.getMessageRequestCase()) {
            case LIST_SERVICES -> response.setListServicesResponse(services());
            case FILE_BY_FILENAME ->
                setFileResponse(files().findByName(request.getFileByFilename()), request.getFileByFilename(), response);
            case FILE_CONTAINING_SYMBOL ->
                setFileResponse(
                        files().findBySymbol(request.getFileContainingSymbol()),
                        request.getFileContainingSymbol(),
                        response);
            case ALL_EXTENSION_NUMBERS_OF_TYPE ->
                setExtensionsResponse(request.getAllExtensionNumbersOfType(), response);
            case FILE_CONTAINING_EXTENSION ->
                setError(Code.NOT_FOUND, request.getFileContainingExtension().getContainingType(), response);
            case MESSAGEREQUEST_NOT_SET -> setError(Code.INVALID_ARGUMENT, "message_request is not set", response);
        }
        return response.build();
    }

    private ListServiceResponse services() {
        Set<String> names = new LinkedHashSet<>();
        rpcs.all().forEach(rpc -> names.add(rpc.name().substring(0, rpc.name().indexOf('/'))));
        // Tools query every listed service, and the services of other adapters are only partly described here.
        names.removeIf(name -> files().findBySymbol(name) == null);
        ListServiceResponse.Builder services = ListServiceResponse.newBuilder();
        names.forEach(name -> services.addService(ServiceResponse.newBuilder().setName(name)));
        return services.build();
    }

    private synchronized ProtoFiles files() {
        if (files == null) {
            Set<FileDescriptor> roots = new LinkedHashSet<>();
            for (Rpc rpc : rpcs.all()) {
                roots.add(rpc.request().getDescriptorForType().getFile());
                roots.add(rpc.response().getDescriptorForType().getFile());
            }
            roots.add(ReflectionProto.getDescriptor());
            files = new ProtoFiles(roots);
        }
        return files;
    }

    private static void setFileResponse(
            @Nullable FileDescriptor file, String wanted, ServerReflectionResponse.Builder response) {
        if (file == null) {
            setError(Code.NOT_FOUND, wanted, response);
        } else {
            response.setFileDescriptorResponse(
                    FileDescriptorResponse.newBuilder().addAllFileDescriptorProto(ProtoFiles.withImports(file)));
        }
    }

    /** Returns no extension numbers, because no type here is extensible. */
    private void setExtensionsResponse(String type, ServerReflectionResponse.Builder response) {
        if (files().findBySymbol(type) == null) {
            setError(Code.NOT_FOUND, type, response);
        } else {
            response.setAllExtensionNumbersResponse(
                    ExtensionNumberResponse.newBuilder().setBaseTypeName(type));
        }
    }

    private static void setError(Code code, String message, ServerReflectionResponse.Builder response) {
        response.setErrorResponse(
                ErrorResponse.newBuilder().setErrorCode(code.number()).setErrorMessage(message));
    }
}
