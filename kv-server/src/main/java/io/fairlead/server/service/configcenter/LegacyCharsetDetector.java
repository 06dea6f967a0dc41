package io.fairlead.server.service.configcenter;

import java.nio.charset.Charset;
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

    private LegacyCharsetDetector() {}

    static Charset detect(byte[] text) {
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
        if (isCommonChinese(text)) {
            return Charset.forName(CHINESE);
        }
        return Charset.forName(
                detected != null && NON_LATIN_CHARSETS.contains(detected) && !mixesLetters(text) ? detected : WESTERN);
    }

    /** Whether all non-ASCII bytes form pairs, most of which are among the 3,755 most common Chinese characters. */
    private static boolean isCommonChinese(byte[] text) {
        int pairs = 0;
        int common = 0;
        int i = 0;
        while (i < text.length) {
            int first = text[i] & 0xFF;
            if (first < 0x80) {
                i++;
                continue;
            }
            if (first < 0xA1 || i + 1 == text.length || (text[i + 1] & 0xFF) < 0xA1) {
                return false;
            }
            pairs++;
            common += first <= 0xA3 || (first >= 0xB0 && first <= 0xD7) ? 1 : 0;
            i += 2;
        }
        return common * 2 > pairs;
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
