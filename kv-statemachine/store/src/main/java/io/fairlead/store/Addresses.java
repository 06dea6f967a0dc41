package io.fairlead.store;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Normalizes addresses, so that members can compare them. */
final class Addresses {
    private static final Pattern HOST_AND_PORT = Pattern.compile("([\\w.-]+|\\[[\\w:.%]+]):([0-9]{1,5})");
    private static final Pattern SEPARATORS = Pattern.compile("[,;\\s]+");
    private static final int MAX_PORT = 65_535;

    private Addresses() {}

    static String parseListenAddress(String text) {
        Matcher matcher = HOST_AND_PORT.matcher(text.strip().toLowerCase(Locale.ROOT));
        int port = matcher.matches() ? Integer.parseInt(matcher.group(2)) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("'" + text
                    + "' is not an address: write host:port or [IPv6]:port, with a port from 1 to " + MAX_PORT);
        }
        return matcher.group(1) + ":" + port;
    }

    static String parse(String text) {
        String address = parseListenAddress(text);
        if (address.matches("[\\[\\]0.:]+:[0-9]+")) {
            throw new IllegalArgumentException("other members cannot connect to the wildcard address " + address
                    + ": name the host, and pass the wildcard to listenAddress()");
        }
        return address;
    }

    static Stream<String> split(Collection<String> lists) {
        return lists.stream().flatMap(SEPARATORS::splitAsStream).filter(text -> !text.isEmpty());
    }

    static List<String> parseLists(Collection<String> lists) {
        return split(lists).map(Addresses::parse).distinct().sorted().toList();
    }
}
