package io.fairlead.server.common;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An IP address range in CIDR notation, or a single address. Immutable. */
public final class CidrRange {
    private final byte[] address;
    private final int prefixLength;

    private CidrRange(byte[] address, int prefixLength) {
        this.address = address;
        this.prefixLength = prefixLength;
    }

    /**
     * Parses {@code ADDRESS} or {@code ADDRESS/BITS}; empty if the text is neither.
     *
     * @param addressParser decides which spellings of an address are accepted, and returns null for the others
     */
    public static Optional<CidrRange> parse(String text, Function<String, @Nullable InetAddress> addressParser) {
        String[] parts = text.split("/", 2);
        InetAddress address = addressParser.apply(parts[0]);
        if (address == null) {
            return Optional.empty();
        }
        int addressBits = address.getAddress().length * 8;
        try {
            int prefixLength = parts.length == 1 ? addressBits : Integer.parseInt(parts[1]);
            return prefixLength >= 0 && prefixLength <= addressBits
                    ? Optional.of(new CidrRange(address.getAddress(), prefixLength))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Returns null if the text is not an address. {@code syntax} must exclude host names, which need a DNS lookup. */
    public static @Nullable InetAddress parseAddress(String text, Pattern syntax) {
        try {
            return syntax.matcher(text).matches() ? InetAddress.getByName(text) : null;
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** Whether the address is in this range. An IPv4 range contains no IPv6 address, and the reverse. */
    public boolean contains(InetAddress other) {
        byte[] bytes = other.getAddress();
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
}
