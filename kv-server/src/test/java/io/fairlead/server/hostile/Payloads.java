package io.fairlead.server.hostile;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;

/** Builds the byte payloads that the hostile requests of all protocols use. */
final class Payloads {
    static final int MEGABYTE = 1_000_000;

    /** A gzip payload that decompresses to just below the request size limit. */
    static final byte[] GZIP_2_MB = gzipFillerMegabytes(2);

    static final byte[] GZIP_100_MB = gzipFillerMegabytes(100);

    private Payloads() {}

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    static byte[] fillerBytes(int length) {
        return ascii("a".repeat(length));
    }

    static byte[] int32(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    /** Returns the parts, preceded by their total length. */
    static byte[] lengthPrefixed(byte[]... parts) {
        byte[] all = join(parts);
        return join(int32(all.length), all);
    }

    static byte[] join(byte[]... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    static byte[] repeat(byte[] part, int times) {
        return ascii(new String(part, StandardCharsets.ISO_8859_1).repeat(times));
    }

    /** Returns a length-delimited protobuf field. */
    static byte[] protobufField(int number, byte[] value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFrom(value))
                                .build())
                .build()
                .toByteArray();
    }

    private static byte[] gzipFillerMegabytes(int megabytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] block = fillerBytes(MEGABYTE);
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            for (int i = 0; i < megabytes; i++) {
                gzip.write(block);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
