package io.fairlead.server.service.configcenter;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** An IP address range in CIDR notation, or a single address. Host names are never resolved. */
final class CidrRange {
    private static final String BYTE = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";
    private static final Pattern LITERAL =
            Pattern.compile("(" + BYTE + "\\.){3}" + BYTE + "|(?!\\.)[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

    /** The longest form of an IPv6 address. The pattern takes quadratic time, so longer text is not matched. */
    private static final int MAX_ADDRESS_LENGTH = 45;

    private final byte[] address;
    private final int prefixLength;

    private CidrRange(byte[] address, int prefixLength) {
        this.address = address;
        this.prefixLength = prefixLength;
    }

    static CidrRange parse(String text) {
        int slash = text.indexOf('/');
        byte[] address = parseAddress(slash < 0 ? text : text.substring(0, slash));
        int addressBits = address.length * 8;
        try {
            int prefixLength = slash < 0 ? addressBits : Integer.parseInt(text.substring(slash + 1));
            if (addressBits > 0 && prefixLength >= 0 && prefixLength <= addressBits) {
                return new CidrRange(address, prefixLength);
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw ConfigException.invalid("'" + text + "' is not an IP address (10.1.2.3) or a CIDR range (10.1.0.0/16)");
    }

    boolean contains(String other) {
        return contains(parseAddress(other));
    }

    boolean contains(byte[] bytes) {
        if (bytes.length != address.length) {
            return false;
        }
        for (int bit = 0; bit < prefixLength; bit++) {
            if (((bytes[bit / 8] ^ address[bit / 8]) & (0x80 >> bit % 8)) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns an empty array if the text is not an IP address. */
    static byte[] parseAddress(String text) {
        try {
            return text.length() <= MAX_ADDRESS_LENGTH && LITERAL.matcher(text).matches()
                    ? InetAddress.getByName(text).getAddress()
                    : new byte[0];
        } catch (UnknownHostException e) {
            return new byte[0];
        }
    }
}
