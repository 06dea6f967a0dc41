package io.fairlead.store;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds members that have moved, stores their new addresses, and finds out why there is no leader. It sends no survey
 * while there is a leader, the stored addresses match the settings, and no member rejects the connection.
 *
 * <p><b>Threads:</b> the worker. Any thread may call {@link #problem}.
 */
final class PeerMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMonitor.class);
    private static final long TICK_NANOS = 250_000_000;
    private static final int TICKS_BETWEEN_CHECKS_OF_STRANGERS = 20;

    private final StoreSettings settings;
    private final RaftGroup<?> group;
    private final PeerTransport transport;
    private final Worker worker;
    private final MemberHealth health;
    private long ticks;
    private volatile String unreachable = "";
    private volatile String conflict = "";
    private volatile boolean othersHaveLeader;

    PeerMonitor(
            StoreSettings settings, RaftGroup<?> group, PeerTransport transport, Worker worker, MemberHealth health) {
        this.health = health;
        this.settings = settings;
        this.group = group;
        this.transport = transport;
        this.worker = worker;
    }

    void tick() {
        health.askLeader(worker);
        long leader = group.status().leader();
        Configuration members = group.configuration();
        Set<String> addresses = new TreeSet<>();
        members.members().stream()
                .filter(member ->
                        member.id() != group.memberId() && !member.address().isEmpty())
                .forEach(member -> addresses.add(member.address()));
        boolean listsStrangers = addresses.addAll(settings.peers())
                || members.members().stream()
                        .anyMatch(member -> transport.problemWith(member.id()).isPresent());
        boolean hasMoved = members.member(group.memberId())
                .filter(self -> !self.address().equals(settings.address()))
                .isPresent();
        if (hasMoved) {
            // An empty process at the previous address may have taken this member's ID.
            members.member(group.memberId())
                    .map(Member::address)
                    .filter(address -> !address.isEmpty())
                    .ifPresent(addresses::add);
        }
        if (hasMoved
                || leader == 0
                || ((listsStrangers || health.needsSurvey()) && ticks++ % TICKS_BETWEEN_CHECKS_OF_STRANGERS == 0)) {
            var unused = transport
                    .survey(addresses, members)
                    .thenComposeAsync(
                            survey -> {
                                health.onSurvey(leader, survey);
                                return onSurvey(survey);
                            },
                            worker::execute)
                    .whenComplete((done, failure) -> worker.schedule(TICK_NANOS, this::tick));
        } else {
            unreachable = "";
            othersHaveLeader = false;
            conflict = listsStrangers ? conflict : "";
            worker.schedule(TICK_NANOS, this::tick);
        }
    }

    private CompletionStage<Configuration> onSurvey(PeerTransport.Survey survey) {
        RaftStatus status = group.status();
        Configuration stored = group.configuration();
        Map<Long, String> current = new HashMap<>();
        String found = "";
        for (PeerInfo peer : survey.replies().values()) {
            if (peer.id() == group.memberId() && !peer.address().equals(settings.address())) {
                conflict = peer.address()
                        + " runs on a copy of this member's directory, or has replaced it at its previous address: empty one of the two";
                return CompletableFuture.completedFuture(stored);
            }
            if (stored.contains(peer.id())) {
                current.put(peer.id(), peer.address());
                transport.addPeer(peer.id(), peer.address());
            } else if (areUnrelated(stored, peer.members())) {
                found = peer.address()
                        + " belongs to another store: empty the directory of the member whose data you do not need";
            }
        }
        if (!found.isEmpty() && !found.equals(conflict)) {
            LOG.warn("a peer cannot be used: {}", found);
        }
        conflict = found;
        // A follower may still name a leader that has crashed, so its reply counts only for a member that is joining.
        othersHaveLeader = status.leader() == 0
                && survey.replies().values().stream()
                        .anyMatch(peer -> peer.members().contains(group.memberId())
                                && (stored.members().isEmpty() ? peer.leader() != 0 : peer.leader() == peer.id()));
        unreachable = String.join("; ", survey.failures().values());
        current.put(group.memberId(), settings.address());
        Membership before = Membership.of(stored);
        Membership after = new Membership(moved(before.voters(), current), moved(before.learners(), current));
        return status.leader() == 0 || after.equals(before)
                ? CompletableFuture.completedFuture(stored)
                : group.changeMembership(after, status.configurationIndex());
    }

    private static boolean areUnrelated(Configuration own, Configuration other) {
        return !own.voters().isEmpty()
                && !other.voters().isEmpty()
                && other.voters().stream().noneMatch(own::contains);
    }

    private static List<Member> moved(List<Member> members, Map<Long, String> addresses) {
        return members.stream()
                .map(member -> new Member(
                        member.id(),
                        addresses.getOrDefault(member.id(), member.address()),
                        member.incarnation(),
                        member.priority()))
                .toList();
    }

    /** Describes what is wrong with the peers; empty if nothing is known. */
    String problem() {
        return group.status().leader() != 0
                ? conflict
                : Stream.of(describeMissingLeader(), conflict, unreachable)
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; "));
    }

    private String describeMissingLeader() {
        if (!othersHaveLeader) {
            return "this member has no leader, which needs a majority of the members";
        }
        return "no leader has reached this member, although the others have one: check that they can connect to "
                + settings.address()
                + (settings.tls() == null ? "" : ", and that the TLS certificate of this member matches that host");
    }
}
