package io.fairlead.kv.tree;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 or IPv6 address with an optional prefix length, as in an {@code ip} ACL entry. The JDK's parser is not used,
 * because all members must accept the same texts, whatever their JDK and its settings.
 *
 * @param bits 32 or 128
 */
record IpRange(BigInteger address, int bits, int prefixBits) {
    private static final Pattern V4 =
            Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})(?:/([12]?\\d|3[0-2]))?");
    private static final String GROUPS = "(\\p{XDigit}{1,4}(?::\\p{XDigit}{1,4}){0,7})?";
    private static final Pattern V6 = Pattern.compile(GROUPS + "(?:(::)" + GROUPS + ")?(?:/(\\d{1,3}))?");

    /** Parses an IP address with an optional prefix length. Returns null if the text is invalid. */
    static @Nullable IpRange parse(String text) {
        return isV6(text) ? parseV6(V6.matcher(text)) : parseV4(V4.matcher(text));
    }

    static boolean isV6(String text) {
        return text.indexOf(':') >= 0;
    }

    private static @Nullable IpRange parseV4(Matcher text) {
        long address = text.matches() ? 0 : -1;
        for (int i = 1; i <= 4 && address >= 0; i++) {
            int part = Integer.parseInt(text.group(i));
            address = part > 255 ? -1 : address << 8 | part;
        }
        return address < 0 ? null : of(BigInteger.valueOf(address), 32, text.group(5));
    }

    private static @Nullable IpRange parseV6(Matcher text) {
        if (!text.matches()) {
            return null;
        }
        String[] head = splitHexGroups(text.group(1));
        String[] tail = splitHexGroups(text.group(3));
        int omitted = 8 - head.length - tail.length;
        if (text.group(2) == null ? omitted != 0 : omitted < 1) {
            return null;
        }
        return of(
                appendHexGroups(appendHexGroups(BigInteger.ZERO, head).shiftLeft(16 * omitted), tail),
                128,
                text.group(4));
    }

    private static String[] splitHexGroups(@Nullable String text) {
        return text == null ? new String[0] : text.split(":", -1);
    }

    private static BigInteger appendHexGroups(BigInteger start, String[] groups) {
        BigInteger address = start;
        for (String group : groups) {
            address = address.shiftLeft(16).or(new BigInteger(group, 16));
        }
        return address;
    }

    private static @Nullable IpRange of(BigInteger address, int bits, @Nullable String prefix) {
        int prefixBits = prefix == null ? bits : Integer.parseInt(prefix);
        return prefixBits > bits ? null : new IpRange(address, bits, prefixBits);
    }

    boolean contains(IpRange client) {
        return bits == client.bits && address.xor(client.address).bitLength() <= bits - prefixBits;
    }
}
