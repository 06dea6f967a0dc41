package io.fairlead.server.bootstrap.entry;

import io.fairlead.raft.message.RepairState;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.bootstrap.entry.Entry.Action;
import io.fairlead.server.bootstrap.entry.Entry.RollCallRole;
import io.fairlead.server.bootstrap.entry.EntryOptions.Seed;
import io.fairlead.server.bootstrap.entry.EntryOptions.Source;
import io.fairlead.server.members.InitialStoreQuery;
import io.fairlead.server.members.PeerReply;
import io.fairlead.server.members.PeerSurvey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The rules by which a member enters its cluster. An empty disk may be a replaced one, so:
 *
 * <ol>
 * <li>A member that has used its IDs keeps them.
 * <li>Any other takes its IDs from a cluster that has a leader. After a restore or a membership change, these are not
 * the IDs that follow from the options.
 * <li>A cluster is created only if all listed members are empty and agree on what it starts with.
 * </ol>
 */
public final class EntryRules {
    /** What a running member that is still empty does after it has queried its peers again. */
    public enum Step {
        CONTINUE,
        /** Starts to accept data from a leader, because no peer knows its IDs as those of another member. */
        ACCEPT_DATA,
        /** Restarts, to decide again. */
        RESTART,
        /** Builds the initial store, and restarts to install it. */
        BUILD,
        STOP
    }

    private EntryRules() {}

    /** Whether {@link #decide} depends on the replies of peers. */
    public static boolean needsPeers(EntryOptions options, DiskState disk) {
        return !options.peers().isEmpty() && !disk.isUsed() && !disk.hasLostIds();
    }

    /** Decides at a start, and again after each query while the member is empty. */
    public static Entry decide(EntryOptions options, DiskState disk, PeerSurvey survey) {
        if (disk.hasLostIds()) {
            return refuse(options, incomplete("has a Raft log, but has lost the file 'member'"));
        }
        if (options.peers().isEmpty()) {
            return decideAlone(options, disk);
        }
        if (disk.isUsed()) {
            return resume(options, disk);
        }
        // Members without a leader may be left over from before a restore.
        List<PeerReply> led = survey.replies().stream()
                .filter(peer -> peer.hasLeader() && peer.hasData())
                .toList();
        if (led.isEmpty()) {
            return options.isJoining() ? joinWithoutLeader(options, disk, survey) : awaitCreation(options, survey);
        }
        MemberLookup found = objectionToCluster(options, led)
                .map(MemberLookup::failed)
                .orElseGet(() -> MemberLookup.find(options, led.get(0), survey));
        return found.ids().isPresent()
                ? enter(Action.JOIN, options, found)
                : cannotJoin(options, disk, survey, found.problem());
    }

    private static Entry decideAlone(EntryOptions options, DiskState disk) {
        // Stored IDs of a larger cluster keep even an empty member from creating one alone.
        if (disk.ids().isPresent()
                && (disk.log() != DiskState.Log.MISSING
                        || options.isJoining()
                        || !disk.ids().get().equals(options.derivedIds()))) {
            return resume(options, disk);
        }
        if (options.isJoining()) {
            return refuse(
                    options,
                    "--initial-cluster-state is existing, but --initial-cluster lists no other member: it must list the"
                            + " members of the cluster to join");
        }
        if (options.objectionToCreation().isPresent()) {
            return refuse(options, options.objectionToCreation().get());
        }
        if (disk.hasPeerNames()
                || (options.source() != Source.NOTHING && (disk.ids().isPresent() || disk.hasDatabase()))) {
            return refuse(options, incomplete("has files of a member, but has lost the Raft log"));
        }
        Ids ids = options.derivedIds();
        return new Entry(Action.CREATE, ids, roleOfEmptyMember(options, ids), Map.of(), "", "");
    }

    private static Entry resume(EntryOptions options, DiskState disk) {
        Ids ids = disk.ids().orElseThrow();
        Optional<String> objection = options.objectionToCreation();
        // The role matters only if the log is lost. Options that were added when the member already had data have no
        // effect.
        boolean wantsSeed =
                options.source() != Source.NOTHING && disk.initialStore().isPresent();
        boolean hasUnlistedPeers = options.peers().isEmpty() && disk.hasPeerNames();
        return new Entry(
                Action.RESUME,
                ids,
                role(options, ids, wantsSeed || hasUnlistedPeers || objection.isPresent()),
                Map.of(),
                disk.initialStore().orElse(""),
                disk.log() == DiskState.Log.USED ? "" : objection.orElse(""));
    }

    private static Optional<String> objectionToCluster(EntryOptions options, List<PeerReply> led) {
        long clusterId = led.get(0).clusterId();
        if (led.stream().anyMatch(other -> other.clusterId() != clusterId)) {
            return Optional.of("the members in --initial-cluster belong to different clusters: stop those of the old"
                    + " cluster, or remove them from the list");
        }
        if (!options.isJoining()
                && clusterId != options.clusterId()
                && led.stream().noneMatch(PeerReply::hasToken)) {
            return Optional.of("its members have another --initial-cluster-token: to join them, use their token or"
                    + " --initial-cluster-state existing");
        }
        return Optional.empty();
    }

    /** A cluster that has added a voter may be unable to elect a leader until that voter runs. */
    private static Entry joinWithoutLeader(EntryOptions options, DiskState disk, PeerSurvey survey) {
        if (disk.ids().isPresent() && !survey.areAllEmpty()) {
            return await(options, disk, survey, "");
        }
        if (survey.replies().isEmpty()) {
            return refuse(
                    options,
                    "--initial-cluster-state is existing, but no other member in --initial-cluster responds: "
                            + String.join("; ", survey.failures().values()));
        }
        // An empty peer that is joining too has no list.
        PeerReply newest = survey.newestWithData()
                .or(() -> survey.replies().stream()
                        .filter(peer -> !peer.members().peerUrls().isEmpty())
                        .findFirst())
                .orElse(survey.replies().get(0));
        MemberLookup found = MemberLookup.find(options, newest, survey);
        if (found.ids().isEmpty()) {
            return cannotJoin(options, disk, survey, found.problem());
        }
        // An empty peer has only derived its list from URLs.
        return enter(newest.hasData() ? Action.JOIN : Action.WAIT, options, found);
    }

    private static Entry cannotJoin(EntryOptions options, DiskState disk, PeerSurvey survey, String problem) {
        return options.isJoining() && disk.ids().isEmpty()
                ? refuse(options, problem)
                : await(options, disk, survey, "cannot join the running cluster: " + problem);
    }

    private static Entry awaitCreation(EntryOptions options, PeerSurvey survey) {
        Ids ids = provisionalIds(options, idsOfNewCluster(options), survey);
        Optional<String> objection = options.objectionToCreation();
        if (objection.isPresent() && survey.areAllEmpty()) {
            return refuse(options, objection.get());
        }
        if (!ids.equals(idsOfNewCluster(options))) {
            return waiting(options, ids, "", "the peers know this member's URL as that of another, and have no leader");
        }
        if (!options.createsFromSeed() || options.seed().isEmpty()) {
            return waiting(options, ids, "", objection.orElse(""));
        }
        String fingerprint = options.seed().get().fingerprint();
        String objections = options.peers().stream()
                .flatMap(peer -> objectionOf(peer, fingerprint, survey).stream())
                .collect(Collectors.joining("; "));
        return objections.isEmpty()
                ? new Entry(Action.CREATE, ids, RollCallRole.ABSTAINS, Map.of(), fingerprint, "")
                : waiting(options, ids, fingerprint, objections);
    }

    private static Optional<String> objectionOf(ClusterMember peer, String fingerprint, PeerSurvey survey) {
        Optional<PeerReply> reply = survey.replyOf(peer.name());
        return reply.isPresent()
                ? InitialStoreQuery.objection(peer.name(), reply.get().initialStore(), fingerprint)
                : Optional.of(
                        peer.name() + " does not respond (" + survey.failures().get(peer.name()) + ")");
    }

    /** With the final cluster ID of a seeded cluster, peers that are faster do not reject this member. */
    private static Ids idsOfNewCluster(EntryOptions options) {
        return new Ids(
                options.seed().map(Seed::clusterId).orElse(options.clusterId()),
                options.self().id());
    }

    /** Returns the wanted IDs, unless they belong to another member. Then it returns an ID that no peer knows. */
    private static Ids provisionalIds(EntryOptions options, Ids wanted, PeerSurvey survey) {
        boolean isTaken = survey.replies().stream()
                .filter(peer -> peer.hasData() && peer.clusterId() == wanted.clusterId())
                .findFirst()
                .filter(peer -> peer.members().peerUrls().containsKey(wanted.memberId()))
                .filter(peer -> !MemberLookup.find(options, peer, survey).ids().equals(Optional.of(wanted)))
                .isPresent();
        return isTaken ? new Ids(wanted.clusterId(), ~options.self().id()) : wanted;
    }

    private static Entry await(EntryOptions options, DiskState disk, PeerSurvey survey, String reason) {
        Ids wanted = options.isJoining() ? disk.ids().orElseThrow() : idsOfNewCluster(options);
        return waiting(options, provisionalIds(options, wanted, survey), "", reason);
    }

    private static Entry waiting(EntryOptions options, Ids ids, String fingerprint, String reason) {
        return new Entry(Action.WAIT, ids, roleOfEmptyMember(options, ids), Map.of(), fingerprint, reason);
    }

    private static Entry enter(Action action, EntryOptions options, MemberLookup found) {
        Ids ids = found.ids().orElseThrow();
        return new Entry(action, ids, roleOfEmptyMember(options, ids), found.peers(), "", "");
    }

    private static Entry refuse(EntryOptions options, String reason) {
        return new Entry(Action.REFUSE, options.derivedIds(), RollCallRole.ABSTAINS, Map.of(), "", reason);
    }

    private static String incomplete(String what) {
        return "the data directory " + what + ": move the whole directory aside, and start again with all current"
                + " members in --initial-cluster";
    }

    private static RollCallRole roleOfEmptyMember(EntryOptions options, Ids ids) {
        return role(
                options,
                ids,
                options.source() != Source.NOTHING
                        || options.objectionToCreation().isPresent());
    }

    private static RollCallRole role(EntryOptions options, Ids ids, boolean forbidsEmptyCluster) {
        if (forbidsEmptyCluster) {
            return RollCallRole.ABSTAINS;
        }
        return !options.isJoining() && ids.equals(options.derivedIds()) ? RollCallRole.CALLS : RollCallRole.REPLIES;
    }

    /**
     * Compares the decision with which an empty member has started to a new one.
     *
     * @param wasContacted whether a leader had contacted the member before the peers were queried
     */
    public static Step nextStep(Entry running, Entry latest, PeerSurvey survey, boolean wasContacted) {
        boolean hasSameIds = running.ids().equals(latest.ids());
        return switch (latest.action()) {
            case RESUME -> Step.CONTINUE;
            case REFUSE -> Step.STOP;
            case CREATE -> Step.BUILD;
            case JOIN -> hasSameIds ? Step.ACCEPT_DATA : Step.RESTART;
            case WAIT -> {
                if (running.action() == Action.JOIN) {
                    yield survey.areAllEmpty() ? Step.RESTART : Step.CONTINUE;
                }
                if (!hasSameIds) {
                    yield survey.replies().isEmpty() ? Step.CONTINUE : Step.RESTART;
                }
                // The leader may be missing from an outdated --initial-cluster.
                yield wasContacted ? Step.ACCEPT_DATA : Step.CONTINUE;
            }
        };
    }

    /** Returns the decision under which a member keeps running. Its initial store may have become usable. */
    public static Entry update(Entry running, Entry latest) {
        return running.action() != Action.JOIN && running.ids().equals(latest.ids()) ? latest : running;
    }

    /** The response to an {@link InitialStoreQuery}. An initial store has index 1 and term 1 until the first election. */
    public static String describe(Entry running, long lastIndex, long term, RepairState repairState) {
        if (lastIndex > 1 || term > 1) {
            return InitialStoreQuery.STARTED;
        }
        boolean hasLostData = repairState.mayHaveLostEntries() || (running.action() == Action.RESUME && lastIndex == 0);
        return hasLostData ? "" : running.fingerprint();
    }
}
