package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebInput;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.environment.ArchiveInput;
import io.fairlead.server.service.registry.Instance;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** Fuzz targets for the parsers of the Nacos adapter. */
public final class NacosInput {
    private NacosInput() {}

    /** Returns fuzz targets for instances, listener lists and export archives. */
    public static List<Decoder> decoders() throws IOException {
        String metadata = "metadata:\n- {dataId: a, group: G, type: yaml}\n";
        return List.of(
                Decoder.withTextSamples(
                        "nacos: instances",
                        IllegalArgumentException.class,
                        WebInput.withoutRoundTripCheck(NacosInput::parseInstance),
                        "{\"ip\":\"10.0.0.1\",\"port\":80,\"weight\":1.5,\"metadata\":{\"preserved.ip.delete.timeout\":\"9000\"}}"),
                Decoder.withTextSamples(
                        "nacos: listeners",
                        IllegalArgumentException.class,
                        WebInput.withoutRoundTripCheck(input -> LongPollHandler.parseDigests(new String(input, UTF_8))),
                        "a\2G\2\1b\2G\2f00\2dev\1",
                        "a%02G%02%01"),
                new Decoder(
                        "nacos: exports",
                        List.of(buildExportZip(metadata.getBytes(UTF_8))),
                        WebException.class,
                        NacosInput::unpackExport),
                Decoder.withTextSamples(
                        "nacos: metadata of exports",
                        WebException.class,
                        input -> unpackExport(buildExportZip(input)),
                        metadata));
    }

    /**
     * Unpacks an export archive. An invalid document name is an expected rejection, to which the route responds with
     * status 400.
     */
    private static byte @Nullable [] unpackExport(byte[] zip) {
        try {
            ArchiveInput.unpack(zip);
            return null;
        } catch (ConfigException e) {
            if (e.reason() != ConfigException.Reason.INVALID) {
                throw e;
            }
            throw new WebException(400, String.valueOf(e.getMessage()));
        } catch (LimitExceededException e) {
            throw new WebException(413, e.getMessage());
        }
    }

    private static Instance parseInstance(byte[] input) {
        Payload.Builder payload = Payload.newBuilder();
        payload.getBodyBuilder().setValue(ByteString.copyFrom(input));
        return NacosInstanceMapper.withHeartbeatTtl(NacosInstanceMapper.fromJson(
                NacosServiceName.of("", "", "a"),
                NacosGrpcRequest.of(Caller.SERVER, payload.build()).json()));
    }

    private static byte[] buildExportZip(byte[] metadata) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (String name : List.of("G/a", ".metadata.yml")) {
                ZipEntry entry = new ZipEntry(name);
                entry.setTime(0);
                zip.putNextEntry(entry);
                zip.write(metadata);
            }
        }
        return bytes.toByteArray();
    }
}
