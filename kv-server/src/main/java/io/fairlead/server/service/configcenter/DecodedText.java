package io.fairlead.server.service.configcenter;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The text of a file, decoded from its original charset. Line endings are preserved.
 *
 * @param text the text without a byte order mark
 * @param charset the original charset
 */
public record DecodedText(String text, Charset charset) {
    private static final char BOM = '\uFEFF';

    static final String REMEDY = "Save the file as UTF-8, or specify its charset, for example with the header"
            + " 'Content-Type: text/plain; charset=GBK' (kvctl: --charset GBK)";

    /** The DOS end-of-file marker, which some old editors append. */
    private static final String DOS_EOF = "\u001A";

    /**
     * Decodes a file. The charset is taken from the first of: a byte order mark, the declared charset, UTF-16
     * detection, valid UTF-8, legacy charset detection.
     *
     * @param declared the charset that the sender declared; empty if none
     * @throws ConfigException if the file is not text; the message gives the position
     */
    public static DecodedText read(byte[] file, String declared) {
        Optional<Charset> bomCharset = charsetFromBom(file);
        if (bomCharset.isPresent()) {
            return decode(file, bomCharset.get(), "indicated by the byte order mark");
        }
        if (!declared.isEmpty()) {
            return decode(file, charsetByName(declared), "declared by the client");
        }
        Optional<Charset> utf16 = Utf16Detector.detect(file);
        if (utf16.isPresent()) {
            return decode(file, utf16.get(), "guessed from the zero bytes");
        }
        return isUtf8(file)
                ? decode(file, StandardCharsets.UTF_8, "detected from the content")
                : decode(file, LegacyCharsetDetector.detect(file), "guessed from the content");
    }

    private static Optional<Charset> charsetFromBom(byte[] file) {
        if (startsWith(file, 0xEF, 0xBB, 0xBF)) {
            return Optional.of(StandardCharsets.UTF_8);
        }
        if (startsWith(file, 0xFF, 0xFE, 0, 0) || startsWith(file, 0, 0, 0xFE, 0xFF)) {
            return Optional.of(Charset.forName("UTF-32"));
        }
        if (startsWith(file, 0xFF, 0xFE)) {
            return Optional.of(StandardCharsets.UTF_16LE);
        }
        return startsWith(file, 0xFE, 0xFF) ? Optional.of(StandardCharsets.UTF_16BE) : Optional.empty();
    }

    private static boolean startsWith(byte[] file, int... mark) {
        for (int i = 0; i < mark.length; i++) {
            if (i == file.length || (file[i] & 0xFF) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    private static Charset charsetByName(String name) {
        try {
            Charset charset = Charset.forName(name);
            // Files that are called GB2312 often use its extension GBK, and browsers read them so.
            return charset.name().equals("GB2312") ? Charset.forName("GBK") : charset;
        } catch (IllegalArgumentException e) {
            throw ConfigException.invalid(
                    "unknown charset '" + name + "': specify another one, such as UTF-8, or omit it");
        }
    }

    private static boolean isUtf8(byte[] file) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(file));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static DecodedText decode(byte[] file, Charset charset, String charsetSource) {
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(file);
        CharBuffer out = CharBuffer.allocate((int) (file.length * decoder.maxCharsPerByte()) + 1);
        CoderResult result = decoder.decode(in, out, true);
        if (result.isUnderflow()) {
            result = decoder.flush(out);
        }
        if (result.isError()) {
            throw ConfigException.invalid("the content is not valid " + charset.name() + " (charset " + charsetSource
                    + "): cannot decode byte " + (in.position() + 1) + ". " + REMEDY);
        }
        String text = withoutBom(out.flip().toString());
        text = text.substring(0, text.length() - (text.endsWith(DOS_EOF) ? 1 : 0));
        rejectControlCharacters(text);
        return new DecodedText(text, charset);
    }

    /** A tool that adds a byte order mark does not always notice the one that is there. */
    static String withoutBom(String text) {
        int start = 0;
        while (start < text.length() && text.charAt(start) == BOM) {
            start++;
        }
        return text.substring(start);
    }

    private static void rejectControlCharacters(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' && c != '\n' && c != '\r' && c != '\t' && c != '\f' && c != '\u001B') {
                throw ConfigException.invalid(TextPosition.formatIndex(text, i) + ": control character " + (int) c
                        + " is not allowed; encode binary content as base64");
            }
        }
    }
}
