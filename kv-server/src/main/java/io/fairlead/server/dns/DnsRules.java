package io.fairlead.server.dns;

/**
 * What operators decide about DNS.
 *
 * @param port where it is served, over UDP and TCP; 0 for nowhere
 * @param user whose rights its questions have, which carry no credentials; empty for nobody's
 */
public record DnsRules(int port, String user) {
    /** Those that hold unless something else is said. */
    public static final DnsRules DEFAULTS = new DnsRules(0, "");
}
