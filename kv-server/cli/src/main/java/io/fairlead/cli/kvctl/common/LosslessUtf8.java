package io.fairlead.cli.kvctl.common;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts between bytes and strings without loss. A byte that is not valid UTF-8 maps to an unpaired surrogate, which
 * valid text never contains, and back to the same byte.
 */
public final class LosslessUtf8 {
    private static final int FIRST_BYTE = 0xDC00;

    private LosslessUtf8() {}

    /** Decodes bytes as UTF-8, mapping each invalid byte to an unpaired surrogate. */
    public static String decode(ByteString bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        CharBuffer out = CharBuffer.allocate(bytes.size());
        for (CoderResult result = decoder.decode(in, out, true);
                result.isError();
                result = decoder.decode(in, out, true)) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (FIRST_BYTE + (in.get() & 0xff)));
            }
        }
        return out.flip().toString();
    }

    /** Encodes a string as UTF-8, mapping unpaired surrogates back to the original bytes. */
    public static ByteString encode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isHighSurrogate(c)) {
                i++;
            } else if (Character.isLowSurrogate(c)) {
                bytes.writeBytes(text.substring(from, i).getBytes(StandardCharsets.UTF_8));
                bytes.write(c - FIRST_BYTE);
                from = i + 1;
            }
        }
        bytes.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
        return ByteString.copyFrom(bytes.toByteArray());
    }

    /**
     * Rereads the arguments from {@code /proc/self/cmdline} if the JVM could not decode them in its locale's charset.
     */
    public static String[] rereadUndecodableArguments(String... arguments) {
        if (String.join("", arguments).indexOf('\uFFFD') < 0) {
            return arguments;
        }
        try {
            List<String> all = new ArrayList<>();
            ByteString line = ByteString.copyFrom(Files.readAllBytes(Path.of("/proc/self/cmdline")));
            int from = 0;
            for (int i = 0; i < line.size(); i++) {
                if (line.byteAt(i) == 0) {
                    all.add(decode(line.substring(from, i)));
                    from = i + 1;
                }
            }
            return all.subList(all.size() - arguments.length, all.size()).toArray(String[]::new);
        } catch (IOException e) {
            return arguments;
        }
    }
}
