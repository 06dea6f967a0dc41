package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexRequest;
import io.fairlead.raft.runtime.ForwardingTransport;
import io.fairlead.raft.spi.Transport;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.replica.Caller;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.function.Executable;

/**
 * A cluster of three members in which a test can withhold log entries from one follower. All other messages pass, so
 * the follower still knows its leader, forwards writes and renews leases.
 */
final class LaggingCluster implements AutoCloseable {
    private static final int FIRST_LEADER = 0;
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;

    /** A running member and its client endpoints. */
    record Member(long id, Server server, int port, HttpTester http, int zooKeeperPort) {}

    private final List<Member> members = new ArrayList<>();
    private final List<Runnable> withheldSends = new ArrayList<>();
    private long laggingMemberId;
    private boolean releasesOnDemand;

    /**
     * Starts the members. Only the first has a short election timeout. It wins the first election and transfers
     * leadership, so that a pause of the JVM causes neither an election nor a request timeout during a test.
     */
    void start(Path directory) {
        List<String> peerUrls = List.of(freeUrl(), freeUrl(), freeUrl());
        for (int i = 0; i < peerUrls.size(); i++) {
            int port = FreePort.next();
            int zooKeeperPort = FreePort.next();
            ServerConfig config = Settings.parse(
                    "--name=n" + i,
                    "--data-dir=" + directory.resolve("n" + i),
                    "--listen-client-urls=http://127.0.0.1:" + port,
                    "--advertise-client-urls=http://127.0.0.1:" + port,
                    "--listen-peer-urls=" + peerUrls.get(i),
                    "--initial-advertise-peer-urls=" + peerUrls.get(i),
                    "--initial-cluster=n0=" + peerUrls.get(0) + ",n1=" + peerUrls.get(1) + ",n2=" + peerUrls.get(2),
                    "--heartbeat-interval=100",
                    "--election-timeout=" + (i == FIRST_LEADER ? 1_000 : 30_000),
                    "--zookeeper-port=" + zooKeeperPort,
                    "--enable-v2=true",
                    "--bcrypt-cost=4");
            Server server = Server.start(config, WithholdingTransport::new);
            members.add(new Member(config.self().id(), server, port, new HttpTester(port), zooKeeperPort));
        }
        for (Member member : members) {
            member.server().caughtUp().join();
            AdapterSupport.eventually(
                    () -> assertThat(member.server().replica().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
        }
        AdapterSupport.eventually(() -> {
            for (Member member : members) {
                if (member != leader() && member.server().replica().leaderTerm() != 0) {
                    member.server()
                            .replica()
                            .moveLeader(Caller.SERVER, leader().id())
                            .toCompletableFuture()
                            .join();
                }
            }
            assertThat(follower().server().replica().raftStatus().leader()).isEqualTo(leader().id());
        });
    }

    private static String freeUrl() {
        return "http://127.0.0.1:" + FreePort.next();
    }

    Member leader() {
        return members.get(LEADER);
    }

    Member follower() {
        return members.get(FOLLOWER);
    }

    /**
     * Makes a change that the follower does not receive, then runs a request and returns its result. The follower gets
     * the missing entries when it starts a read barrier or forwards a write, or else after the request.
     *
     * <p>A member also starts a barrier of its own once per second. That can hide a stale read in a single call, but
     * cannot make a correct server fail.
     */
    <T> T callWhileLagging(Executable change, Callable<T> request) throws Throwable {
        awaitFollowerCaughtUp();
        synchronized (this) {
            laggingMemberId = follower().id();
        }
        try {
            change.execute();
            synchronized (this) {
                releasesOnDemand = true;
            }
            return request.call();
        } finally {
            sendWithheldEntries();
        }
    }

    /** Waits until the follower has applied all acknowledged writes. */
    void awaitFollowerCaughtUp() {
        follower().server().replica().confirmQuorum().toCompletableFuture().join();
    }

    private synchronized void sendWithheldEntries() {
        laggingMemberId = 0;
        releasesOnDemand = false;
        withheldSends.forEach(Runnable::run);
        withheldSends.clear();
    }

    private synchronized void sendOrWithhold(RaftMessage message, Runnable send) {
        if (message instanceof AppendEntries && message.to() == laggingMemberId) {
            withheldSends.add(send);
            return;
        }
        send.run();
        boolean needsEntries = message instanceof ReadIndexRequest || message instanceof ForwardProposals;
        if (releasesOnDemand && needsEntries && message.from() == laggingMemberId) {
            sendWithheldEntries();
        }
    }

    @Override
    public void close() {
        members.forEach(member -> member.server().kill());
    }

    private final class WithholdingTransport extends ForwardingTransport {
        WithholdingTransport(Transport delegate) {
            super(delegate);
        }

        @Override
        public void send(long groupId, RaftMessage message) {
            sendOrWithhold(message, () -> super.send(groupId, message));
        }
    }
}
