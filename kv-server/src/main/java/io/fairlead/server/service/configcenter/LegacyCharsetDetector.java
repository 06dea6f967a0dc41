package io.fairlead.server.service.configcenter;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.mozilla.universalchardet.UniversalDetector;

/**
 * Detects the legacy encoding of text that is not UTF-8. The detector library uses letter frequencies and is unreliable
 * for less than a few sentences, so its result is accepted only where it is plausible for short text.
 */
final class LegacyCharsetDetector {
    private static final String CHINESE = "GB18030";
    private static final String WESTERN = "windows-1252";

    /** The library recognizes these by byte structure, not by letter frequency. */
    private static final Set<String> MULTI_BYTE_CHARSETS =
            Set.of(CHINESE, "BIG5", "EUC-JP", "EUC-KR", "EUC-TW", "SHIFT_JIS");

    /** In these charsets, words contain no ASCII letters. */
    private static final Set<String> NON_LATIN_CHARSETS =
            Set.of("WINDOWS-1251", "KOI8-R", "WINDOWS-1253", "ISO-8859-7", "WINDOWS-1255");

    /** The library is slow, so it sees only this much from the first byte that is not ASCII. */
    private static final int SAMPLE_BYTES = 128 << 10;

    /** Chinese text has some sequences that are valid UTF-8 by chance, but not this many. */
    private static final int MIN_VALID_PER_INVALID = 3;

    /** Letter frequencies cannot tell fewer bytes than this from Chinese. */
    private static final int MIN_LETTERS = 12;

    private static final char REPLACEMENT = '\uFFFD';

    private LegacyCharsetDetector() {}

    /** Throws a {@link ConfigException} if no charset is plausible, or if several are. */
    static Charset detect(byte[] text) {
        String asUtf8 = new String(text, StandardCharsets.UTF_8);
        long invalid = asUtf8.chars().filter(c -> c == REPLACEMENT).count();
        long valid = asUtf8.chars().filter(c -> c >= 0x80).count() - invalid;
        if (valid > MIN_VALID_PER_INVALID * invalid) {
            throw undetected(asUtf8, "the file mixes UTF-8 with another charset");
        }
        UniversalDetector detector = new UniversalDetector();
        int ascii = 0;
        while (ascii < text.length && text[ascii] >= 0) {
            ascii++;
        }
        detector.handleData(text, 0, Math.min(text.length, ascii + SAMPLE_BYTES));
        detector.dataEnd();
        @Nullable String detected = detector.getDetectedCharset();
        if (detected != null && MULTI_BYTE_CHARSETS.contains(detected)) {
            return Charset.forName(detected);
        }
        double common = shareOfCommonChinese(text);
        if (common > 0.5) {
            return Charset.forName(CHINESE);
        }
        if (detected != null && NON_LATIN_CHARSETS.contains(detected) && !mixesLetters(text)) {
            if (common > 0 && valid + invalid < MIN_LETTERS) {
                throw undetected(asUtf8, "the text is not UTF-8, and too short to tell GBK from " + detected);
            }
            return Charset.forName(detected);
        }
        if (valid == 0 && isWestern(text)) {
            return Charset.forName(WESTERN);
        }
        if (common == 0.5) {
            return Charset.forName(CHINESE);
        }
        throw undetected(asUtf8, "the text is not UTF-8, and its charset cannot be detected");
    }

    private static ConfigException undetected(String asUtf8, String problem) {
        return ConfigException.invalid(TextPosition.formatIndex(asUtf8, asUtf8.indexOf(REPLACEMENT)) + ": " + problem
                + ". " + DecodedText.REMEDY);
    }

    /** The share of GBK's pairs of bytes that are among the 3,755 most common characters; 0 if the text is not GBK. */
    private static double shareOfCommonChinese(byte[] text) {
        int pairs = 0;
        int common = 0;
        int i = 0;
        while (i < text.length) {
            int first = text[i] & 0xFF;
            if (first < 0x80) {
                i++;
                continue;
            }
            int second = i + 1 == text.length ? 0 : text[i + 1] & 0xFF;
            if (second < 0x40) {
                return 0;
            }
            pairs++;
            common += second >= 0xA1 && ((first >= 0xA1 && first <= 0xA3) || (first >= 0xB0 && first <= 0xD7)) ? 1 : 0;
            i += 2;
        }
        return (double) common / pairs;
    }

    /** Western text has single symbols, and accented letters among plain ones. Other scripts have whole words. */
    private static boolean isWestern(byte[] text) {
        int balance = 0;
        int start = 0;
        while (start < text.length) {
            int end = start;
            while (end < text.length && text[end] < 0) {
                end++;
            }
            if (end > start) {
                boolean isInWord =
                        (start > 0 && isLetter(text[start - 1])) || (end < text.length && isLetter(text[end]));
                balance += end - start == 1 || (isInWord && end - start <= 3) ? 1 : -1;
            }
            start = end + 1;
        }
        return balance >= 0;
    }

    private static boolean mixesLetters(byte[] text) {
        for (int i = 1; i < text.length; i++) {
            if ((text[i] < 0 && isLetter(text[i - 1])) || (text[i - 1] < 0 && isLetter(text[i]))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLetter(byte b) {
        return (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z');
    }
}
