package io.fairlead.server.adapter.dns;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of DNS queries and responses. */
final class DnsLimits {
    private static final String CLOSED = "The connection is closed.";

    static final LimitGroup GROUP = new LimitGroup("DNS");

    static final Limit QUERY = GROUP.bytes("dns_query_bytes", "Size of a query over TCP", 2048, CLOSED);
    static final Limit QUERY_RECORDS = GROUP.number(
            "dns_query_records", "Number of questions and records in a query", 16, "", "The response is FORMERR.");
    static final Limit QUERY_TIME = GROUP.number(
            "dns_query_seconds", "Time to read a response and send the next query over TCP", 30, "s", CLOSED);
    static final Limit QUEUED =
            GROUP.number("dns_queued_queries", "Number of queued queries of a TCP connection", 256, "", CLOSED);

    /** The largest payload of a UDP datagram over IPv4. */
    static final Limit UDP_RESPONSE = GROUP.bytes(
            "dns_udp_response_bytes",
            "Size of a response over UDP, if the client offers that much with EDNS",
            65_507,
            "The response has as many records as fit. The limit is lower if the client offers less.");

    /** As many SRV records as TCP carries in one message. */
    static final Limit INSTANCES = GROUP.number(
            "dns_instances",
            "Number of instances in a response",
            700,
            "",
            "The response has a random selection. It has fewer if their records exceed 64 KiB.");

    private DnsLimits() {}
}
