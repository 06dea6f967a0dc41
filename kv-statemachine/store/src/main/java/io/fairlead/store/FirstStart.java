package io.fairlead.store;

import io.fairlead.raft.message.Member;
import io.fairlead.store.firststart.FirstStartRules;
import io.fairlead.store.firststart.FirstStartRules.Action;
import io.fairlead.store.firststart.FirstStartRules.Decision;
import io.fairlead.store.firststart.FirstStartRules.Options;
import io.fairlead.store.firststart.FirstStartRules.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the peers of a process with an empty directory, and carries out what {@link FirstStartRules} decides.
 *
 * <p><b>Threads:</b> one at a time; methods block on the disk. Any thread may call {@link #problem}.
 */
final class FirstStart implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    private final StoreDirectory directory;
    private final Options options;
    private final long id;
    private final PeerTransport transport;

    /** The addresses that the listed peers use for themselves, which may be spelled differently. */
    private final Map<String, String> ownNames = new HashMap<>();

    private Collection<String> alsoQueried = List.of();
    private volatile String problem = "no peer has answered yet";

    FirstStart(StoreSettings settings, StoreDirectory directory) throws IOException {
        this.directory = directory;
        long backupDigest = verifyBackup(settings);
        options = optionsOf(settings, backupDigest);
        id = directory.newId(backupDigest);
        transport = PeerTransport.listenWithoutNode(settings, id);
        publishPlan();
    }

    /** Creates the store of a member without peers. */
    static void createAlone(StoreSettings settings, StoreDirectory directory) throws IOException {
        long backupDigest = verifyBackup(settings);
        long id = directory.newId(backupDigest);
        carryOut(
                FirstStartRules.decide(optionsOf(settings, backupDigest), id, new TreeMap<>(), new TreeMap<>()),
                directory);
    }

    private static long verifyBackup(StoreSettings settings) throws IOException {
        Path backup = settings.backup();
        return backup == null ? 0 : Backups.verify(backup);
    }

    private static Options optionsOf(StoreSettings settings, long backupDigest) {
        String backup = settings.backup() == null ? "" : Long.toHexString(backupDigest);
        return new Options(settings.address(), settings.peers(), settings.joinsOnly(), backup);
    }

    private void publishPlan() {
        PeerInfo info = PeerInfo.withoutData(id, options.address(), FirstStartRules.plan(options, ownNames));
        transport.answerWith(() -> info);
    }

    CompletableFuture<PeerTransport.Survey> askPeers() {
        return transport.survey(Stream.concat(options.peers().stream(), alsoQueried.stream())
                .filter(address -> !address.isEmpty() && !address.equals(options.address()))
                .distinct()
                .toList());
    }

    /** Creates the member if the replies allow it, and returns whether they did. */
    boolean tryCreate(PeerTransport.Survey survey) throws IOException {
        SortedMap<String, Peer> replies = new TreeMap<>();
        survey.replies().forEach((address, peer) -> {
            ownNames.put(address, peer.address());
            replies.put(address, peerOf(peer));
        });
        publishPlan();
        Decision decision = FirstStartRules.decide(options, id, replies, survey.failures());
        if (decision.action() == Action.WAIT) {
            alsoQueried = decision.members().values();
            problem = decision.problem();
            return false;
        }
        if (decision.action() != Action.CREATE && !options.backup().isEmpty()) {
            LOG.warn("the backup is not restored, because the peers have a running store: peers={}", replies.keySet());
        }
        carryOut(decision, directory);
        return true;
    }

    private static Peer peerOf(PeerInfo peer) {
        Map<Long, String> members = new LinkedHashMap<>();
        peer.members().members().forEach(member -> members.put(member.id(), member.address()));
        Set<Long> voters = Set.copyOf(peer.members().voters());
        return new Peer(peer.id(), peer.address(), peer.leader(), peer.isOriginal(), members, voters, peer.plan());
    }

    private static void carryOut(Decision decision, StoreDirectory directory) throws IOException {
        if (decision.action() == Action.CREATE) {
            List<Member> members = decision.members().entrySet().stream()
                    .map(member -> Member.of(member.getKey(), member.getValue()))
                    .toList();
            directory.createOriginal(decision.id(), members);
        } else {
            directory.createEmpty(decision.id(), decision.action() == Action.JOIN);
        }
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
