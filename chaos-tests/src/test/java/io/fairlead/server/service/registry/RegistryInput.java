package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import java.util.List;

/** Fuzz targets for stored instance records, which any authorized client can write directly. */
public final class RegistryInput {
    private static final ByteString INSTANCE = InstanceJson.write(new InstanceBuilder()
            .service("orders")
            .id("i-1")
            .host("10.0.0.1")
            .port(8080)
            .build());

    private RegistryInput() {}

    /** Returns fuzz targets for the keys and the values of instance records. */
    public static List<Decoder> decoders() {
        ByteString key = InstanceKey.of("orders", "i-1").storeKey();
        return List.of(
                new Decoder(
                        "registry: keys",
                        List.of(key.substring(InstanceKey.KEY_PREFIX.length()).toByteArray()),
                        NeverThrownException.class,
                        path -> {
                            decodeInstanceRecord(
                                    ByteString.copyFromUtf8(InstanceKey.KEY_PREFIX)
                                            .concat(ByteString.copyFrom(path)),
                                    INSTANCE);
                            return null;
                        }),
                new Decoder(
                        "registry: instances", List.of(INSTANCE.toByteArray()), NeverThrownException.class, json -> {
                            decodeInstanceRecord(key, ByteString.copyFrom(json));
                            return null;
                        }));
    }

    /** An exception that is never thrown, because the registry must skip invalid records. */
    private static final class NeverThrownException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private static void decodeInstanceRecord(ByteString key, ByteString value) {
        var unused = InstanceLoader.toRegistryEvent(
                Event.newBuilder()
                        .setKv(KeyValue.newBuilder().setKey(key).setValue(value).setModRevision(7))
                        .build(),
                revision -> revision);
    }
}
