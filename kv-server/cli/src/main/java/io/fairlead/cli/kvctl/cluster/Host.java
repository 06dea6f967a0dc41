package io.fairlead.cli.kvctl.cluster;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.fairlead.cli.kvctl.common.CommandException;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The host of a member. Names are not resolved, because the files may be generated outside the cluster's network.
 *
 * @param address a DNS name in lower case, or an IP address in its shortest form
 */
public record Host(@JsonValue String address) {
    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    /** A last label of only digits is a mistyped IP address. */
    private static final Pattern DNS_NAME = Pattern.compile("(?=.{1,253}$)(" + LABEL + "\\.)*(?![0-9]+$)" + LABEL);

    /** Validates and normalizes a name or an address. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Host parse(String text) {
        String host = text.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (DNS_NAME.matcher(host).matches()) {
            return new Host(host);
        }
        InetAddress ip = NetUtil.createInetAddressFromIpAddressString(host);
        // Some programs read a leading zero as octal, and a zone is valid on one machine only.
        if (ip == null || host.contains("%") || host.matches("(.*\\.)?0[0-9]+(\\..*)?")) {
            throw CommandException.badArguments(
                    "invalid host '" + text + "': use an IP address, or a DNS name of ASCII letters, digits, hyphens"
                            + " and dots, without a scheme or a port");
        }
        if (ip.isAnyLocalAddress() || ip.isMulticastAddress() || (host.contains(":") && ip.isLinkLocalAddress())) {
            throw CommandException.badArguments(
                    "invalid host '" + text + "': use an address at which the other members can reach it");
        }
        return new Host(NetUtil.toAddressString(ip));
    }

    /** Rejects hosts that cannot form a cluster. */
    static void requireCompatible(List<Host> hosts) {
        for (int i = 0; i < hosts.size(); i++) {
            Host host = hosts.get(i);
            for (Host other : hosts.subList(0, i)) {
                String pair = other.address + " and " + host.address;
                if (host.name().equals(other.name())
                        || (host.isLoopback() && host.listener().equals(other.listener()))) {
                    throw CommandException.badArguments(
                            "duplicate host: " + pair + " are the same; each member needs its own");
                }
                if (host.isLoopback() != other.isLoopback()) {
                    throw CommandException.badArguments(
                            "cannot combine " + pair + ": other machines cannot reach a loopback address");
                }
                if (!host.isLoopback() && host.isIp() && other.isIp() && host.isIpv6() != other.isIpv6()) {
                    throw CommandException.badArguments(
                            "cannot combine " + pair + ": a member must connect from the address in its"
                                    + " certificate; use one IP version, or DNS names");
                }
            }
        }
    }

    /** The name of the member and of its folder. It has no colon, which scp would misread. */
    public String name() {
        return isIpv6() ? "ip6-" + address.replace(':', '-') : address;
    }

    public boolean isLoopback() {
        return address.equals("localhost") || address.equals("::1") || (isIp() && address.startsWith("127."));
    }

    boolean isIp() {
        return isIpv6() || NetUtil.isValidIpV4Address(address);
    }

    private boolean isIpv6() {
        return address.contains(":");
    }

    /** The address to listen on. A machine's own name often resolves to loopback there, so a name means all addresses. */
    Host listener() {
        return isIp() ? this : new Host(isLoopback() ? "127.0.0.1" : "0.0.0.0");
    }

    String withPort(int port) {
        return (isIpv6() ? "[" + address + "]" : address) + ":" + port;
    }

    public String url(int port) {
        return "https://" + withPort(port);
    }
}
