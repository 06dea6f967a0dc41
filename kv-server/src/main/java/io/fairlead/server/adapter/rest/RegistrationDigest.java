package io.fairlead.server.adapter.rest;

import io.fairlead.server.common.Hashes;
import io.fairlead.server.service.registry.Instance;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;

/**
 * The digest of what an instance has registered, which the response to each heartbeat has. Clients compare digests
 * from different members, so all releases must compute the same one: the name-based UUID of a list of the values.
 */
final class RegistrationDigest {
    private static final ThreadLocal<MessageDigest> MD5 = ThreadLocal.withInitial(() -> Hashes.of("MD5"));

    private RegistrationDigest() {}

    static String of(Instance instance) {
        Instance own = instance.withoutOverrides();
        StringBuilder text = new StringBuilder(192)
                .append('[')
                .append(own.host())
                .append(", ")
                .append(own.port())
                .append(", ")
                .append(own.securePort())
                .append(", ")
                .append(own.status().name())
                .append(", ")
                .append(Double.doubleToLongBits(own.weight()))
                .append(", ")
                .append(own.zone())
                .append(", ")
                .append(own.ttlSeconds())
                .append(", {");
        int start = text.length();
        own.metadata()
                .forEach((name, value) -> text.append(text.length() == start ? "" : ", ")
                        .append(name)
                        .append('=')
                        .append(value));
        // UUID.nameUUIDFromBytes would look up the algorithm each time.
        byte[] hash = MD5.get().digest(text.append("}]").toString().getBytes(StandardCharsets.UTF_8));
        hash[6] = (byte) ((hash[6] & 0x0F) | 0x30);
        hash[8] = (byte) ((hash[8] & 0x3F) | 0x80);
        ByteBuffer halves = ByteBuffer.wrap(hash);
        return new UUID(halves.getLong(), halves.getLong()).toString();
    }
}
