package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Transport;
import java.util.ArrayList;
import java.util.List;

/**
 * Explains why a group has no leader or a slow one, from the state of the core and the transport.
 *
 * <p><b>Threads:</b> the group's loop.
 */
final class LeaderDiagnostics {
    private final RaftServer server;
    private final Transport transport;
    private final GroupAddresses addresses;
    private final long self;

    LeaderDiagnostics(RaftServer server, Transport transport, GroupAddresses addresses, long self) {
        this.server = server;
        this.transport = transport;
        this.addresses = addresses;
        this.self = self;
    }

    /**
     * Returns one line per problem, the most important first. Connection problems come first, because they often cause
     * the others.
     */
    List<String> describeProblems(long now) {
        List<String> findings = new ArrayList<>();
        for (Member member : server.configuration().members()) {
            if (member.id() != self) {
                transport
                        .problemWith(member.id())
                        .ifPresent(problem -> findings.add("cannot connect to member " + member.id() + " " + problem));
            }
        }
        findings.addAll(server.describeDiagnostics(now));
        findings.addAll(addresses.describeProblems());
        return findings;
    }
}
