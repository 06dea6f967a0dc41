package io.fairlead.store;

import io.fairlead.raft.message.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the place of a process with an empty directory, by asking its peers. The first rule that applies decides:
 *
 * <ol>
 * <li>A peer has created a store with this process's new ID: it creates its own copy.
 * <li>A store with a leader has a member at this address: that member has lost its disk. The process takes its ID,
 * and does not vote until it is repaired.
 * <li>There is a store with a leader: the process joins it.
 * <li>All peers are empty and have the same plan: the one with the lowest address creates the store.
 * </ol>
 *
 * <p>IDs are random, and the transport checks them. The members of two stores therefore never mix, even if one store
 * was restored at the addresses of the other.
 *
 * <p><b>Threads:</b> one at a time; methods block on the disk. Any thread may call {@link #problem}.
 */
final class FirstStart implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    private final StoreSettings settings;
    private final StoreDirectory directory;
    private final long backupDigest;
    private final long id;
    private final PeerTransport transport;

    /** The addresses that the listed peers use for themselves, which may be spelled differently. */
    private final Map<String, String> ownNames = new HashMap<>();

    private List<String> leaders = List.of();
    private volatile String problem = "no peer has answered yet";

    FirstStart(StoreSettings settings, StoreDirectory directory) throws IOException {
        this.settings = settings;
        this.directory = directory;
        backupDigest = verifyBackup(settings);
        id = directory.newId(backupDigest);
        transport = PeerTransport.listenWithoutNode(settings, id);
        publishPlan();
    }

    /** Creates the store of a member without peers. */
    static void createAlone(StoreSettings settings, StoreDirectory directory) throws IOException {
        long id = directory.newId(verifyBackup(settings));
        directory.createOriginal(id, List.of(Member.of(id, settings.address())));
    }

    private static long verifyBackup(StoreSettings settings) throws IOException {
        Path backup = settings.backup();
        return backup == null ? 0 : Backups.verify(backup);
    }

    private String publishPlan() {
        SortedSet<String> members = new TreeSet<>(Set.of(settings.address()));
        settings.peers().forEach(peer -> members.add(ownNames.getOrDefault(peer, peer)));
        String plan = settings.joinsOnly()
                ? "join()"
                : "the peers " + members
                        + (settings.backup() == null
                                ? ""
                                : " and a backup with the checksum " + Long.toHexString(backupDigest));
        transport.answerWith(() -> PeerInfo.withoutData(id, settings.address(), plan));
        return plan;
    }

    CompletableFuture<PeerTransport.Survey> askPeers() {
        return transport.survey(Stream.concat(settings.peers().stream(), leaders.stream())
                .distinct()
                .toList());
    }

    /** Creates the member if the replies allow it, and returns whether they did. */
    boolean tryCreate(PeerTransport.Survey survey) throws IOException {
        survey.replies().forEach((address, peer) -> ownNames.put(address, peer.address()));
        for (PeerInfo peer : survey.replies().values()) {
            if (peer.isOriginal() && peer.members().contains(id)) {
                directory.createOriginal(id, peer.members().members());
                return true;
            }
        }
        for (PeerInfo peer : survey.replies().values()) {
            if (peer.leader() == peer.id()) {
                return tryEnter(peer, survey);
            }
        }
        // A follower may still list a member that was removed, so only the leader's reply counts.
        leaders = survey.replies().values().stream()
                .flatMap(peer -> peer.members().member(peer.leader()).stream())
                .map(Member::address)
                .distinct()
                .toList();
        if (!leaders.isEmpty()) {
            problem = "waiting for the leader at " + String.join(" or ", leaders);
            return false;
        }
        return tryCreateStore(survey);
    }

    private boolean tryEnter(PeerInfo peer, PeerTransport.Survey survey) throws IOException {
        Optional<Long> previous = peer.members().members().stream()
                .filter(member -> member.address().equals(settings.address()))
                .map(Member::id)
                .findFirst();
        if (survey.replies().values().stream()
                .anyMatch(other -> other.id() != id && previous.equals(Optional.of(other.id())))) {
            problem = "a running member has the address " + settings.address() + ": give each member its own";
            return false;
        }
        if (settings.backup() != null) {
            LOG.warn("the backup is not restored, because the peers have a running store: peer={}", peer.address());
        }
        directory.createEmpty(previous.orElse(id), previous.isEmpty());
        return true;
    }

    private boolean tryCreateStore(PeerTransport.Survey survey) throws IOException {
        String plan = publishPlan();
        survey.replies().keySet().retainAll(settings.peers());
        List<String> obstacles = new ArrayList<>(survey.failures().values());
        SortedMap<String, Member> members =
                new TreeMap<>(Map.of(settings.address(), Member.of(id, settings.address())));
        survey.replies().forEach((address, peer) -> {
            Member other = members.put(peer.address(), Member.of(peer.id(), peer.address()));
            if (peer.plan().isEmpty()) {
                obstacles.add(
                        address
                                + " belongs to a store without a leader: start its other members, or restore a backup into empty directories on all members");
            } else if (settings.joinsOnly()) {
                obstacles.add(address + " has no store yet");
            } else if (other != null && other.id() != peer.id()) {
                obstacles.add("two members have the address " + peer.address());
            } else if (!peer.plan().equals(plan)) {
                obstacles.add(address + " was started with " + peer.plan() + ", but this member with " + plan);
            }
        });
        if (!obstacles.isEmpty()) {
            problem = (settings.joinsOnly()
                            ? "found no store to join: "
                            : "a member without data needs a running store, or all its peers to create one: ")
                    + String.join("; ", obstacles);
            return false;
        }
        if (!members.firstKey().equals(settings.address())) {
            problem = "waiting for " + members.firstKey() + " to create the store";
            return false;
        }
        directory.createOriginal(id, List.copyOf(members.values()));
        return true;
    }

    /** Describes what the process is waiting for. */
    String problem() {
        return problem;
    }

    @Override
    public void close() {
        transport.close();
    }
}
