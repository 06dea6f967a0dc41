package io.fairlead.server.service.configcenter;

import io.fairlead.server.common.CidrRange;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Selects the clients of a canary (gray) release. A client matches if it meets any one condition.
 *
 * @param labels client labels
 * @param addresses IP addresses or CIDR ranges, such as {@code 10.1.0.0/16}
 * @param percent a percentage of clients. The selection is stable, and raising the percentage only adds clients
 */
public record GrayRule(List<String> labels, List<String> addresses, int percent) {
    /** Validates the conditions. */
    public GrayRule {
        if (labels.isEmpty() && addresses.isEmpty() && percent == 0) {
            throw ConfigException.invalid(
                    "a canary (gray) release must select clients: add label=NAME, address=10.1.0.0/16"
                            + " or percent=10");
        }
        if (percent < 0 || percent > 100) {
            throw ConfigException.invalid("percent must be from 1 to 100, not " + percent);
        }
        labels = List.copyOf(labels);
        addresses = new ParsedAddresses(addresses);
    }

    /** The addresses with their parsed form, because a change is matched against every client that waits for it. */
    private static final class ParsedAddresses extends AbstractList<String> {
        private static final String BYTE = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";
        /** An IPv6 address has at most 45 characters. That is checked first, because the rest takes quadratic time. */
        private static final Pattern ADDRESS =
                Pattern.compile("(" + BYTE + "\\.){3}" + BYTE + "|(?=.{1,45}$)(?!\\.)[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

        private final List<String> texts;
        private final List<CidrRange> ranges;

        ParsedAddresses(List<String> texts) {
            this.texts = List.copyOf(texts);
            this.ranges = texts.stream().map(ParsedAddresses::parse).toList();
        }

        private static CidrRange parse(String text) {
            return CidrRange.parse(text, address -> CidrRange.parseAddress(address, ADDRESS))
                    .orElseThrow(() -> ConfigException.invalid(
                            "'" + text + "' is not an IP address (10.1.2.3) or a CIDR range (10.1.0.0/16)"));
        }

        boolean covers(String address) {
            InetAddress parsed = ranges.isEmpty() ? null : CidrRange.parseAddress(address, ADDRESS);
            return parsed != null && ranges.stream().anyMatch(range -> range.contains(parsed));
        }

        @Override
        public String get(int index) {
            return texts.get(index);
        }

        @Override
        public int size() {
            return texts.size();
        }
    }

    /** Checks the limits for a new release. A rule that is already stored may exceed them. */
    void checkLimits() {
        ConfigLimits.GRAY_CONDITIONS.check((long) labels.size() + addresses.size());
        labels.forEach(label -> ConfigLimits.GRAY_LABEL.check(label.length()));
    }

    long heapBytes() {
        return 160L * addresses.size()
                + labels.stream().mapToLong(label -> 56 + 2L * label.length()).sum();
    }

    /** Whether another rule has the same conditions, in any order. */
    boolean isSameAs(@Nullable GrayRule other) {
        return other != null
                && percent == other.percent
                && new HashSet<>(labels).equals(new HashSet<>(other.labels))
                && new HashSet<>(addresses).equals(new HashSet<>(other.addresses));
    }

    /** Whether a client matches. A given percentage selects the same clients for all documents of a group. */
    boolean matches(ConfigClient client, DocumentId id) {
        return labels.stream().anyMatch(client.labels()::contains)
                || ((ParsedAddresses) addresses).covers(client.address())
                || bucket(client, id) < percent;
    }

    private static int bucket(ConfigClient client, DocumentId id) {
        CRC32 hash = new CRC32();
        hash.update((id.namespace() + "/" + id.group() + "/" + client.name()).getBytes(StandardCharsets.UTF_8));
        return (int) (hash.getValue() % 100);
    }
}
