package io.fairlead.server.service.secrets;

import io.fairlead.server.service.configcenter.DocumentId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A text whose encrypted values have been converted to the key of the document that it is copied to.
 *
 * @param text the converted text, which has the same length
 * @param notes what was converted, and what could not be
 */
public record ReencryptedText(String text, List<String> notes) {
    private static final Pattern VALUE = Pattern.compile("(\\{cipher}(?:\\{[^{}\\n]*+})*+)(\\w++)");
    private static final String REMEDY = "; encrypt them again in the console or with kvctl config encrypt";

    /**
     * Converts the values that the caller could decrypt anyway. No other key is tried, not even the target's: knowing
     * whether a chosen value has valid padding is enough to decrypt others.
     *
     * @param source the published document with this text, if the caller may decrypt its values
     */
    public static ReencryptedText of(
            KeyRing keys, String text, @Nullable DocumentId source, DocumentId target, boolean isRoot) {
        List<AesKey> targetKeys = keys.keysOf(target);
        List<AesKey> sourceKeys = source == null ? List.of() : keys.keysOf(source);
        List<AesKey> permitted = source == null && isRoot ? keys.allKeys() : sourceKeys;
        Set<String> notes = new LinkedHashSet<>();
        String converted = VALUE.matcher(text).replaceAll(value -> {
            String digits = value.group(2);
            Optional<String> clear = KeyRing.decrypt(permitted, digits);
            if (targetKeys.isEmpty()) {
                notes.add("the target has no encryption key, so its clients get the encrypted values as they are");
            } else if (clear.isEmpty()) {
                notes.add("encrypted values are copied unchanged, and work only if they were made with the target's key"
                        + REMEDY);
            } else if (!clear.equals(KeyRing.decrypt(
                    targetKeys.stream()
                            .filter(key -> permitted.stream().anyMatch(key::isSameAs))
                            .toList(),
                    digits))) {
                notes.add(
                        "encrypted values are encrypted again with the target's key, so its readers can decrypt them");
                digits = targetKeys.get(0).encryptAgain(clear.get(), digits);
            }
            return Matcher.quoteReplacement(value.group(1) + digits);
        });
        return new ReencryptedText(converted, List.copyOf(notes));
    }
}
