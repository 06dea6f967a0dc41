package io.fairlead.raft.message;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The voters and learners of a group, as stored in the log (Raft paper, §6). In a {@linkplain #isJoint() joint}
 * configuration, every decision needs both a majority of {@link #voters()} and a majority of {@link #outgoingVoters()}.
 *
 * @param members all members that appear in any of the sets, ordered by ID
 * @param voters the voters; in a joint configuration, those of C_new
 * @param outgoingVoters the voters of C_old in a joint configuration, otherwise empty
 * @param learners the members that receive the log but do not vote
 * @param learnersNext the voters of C_old that become learners when the joint configuration ends
 * @param autoLeave whether the leader ends the joint configuration automatically once it is committed
 * @param leaderLease whether voters grant leases that the leader may use for reads
 * @param sessions whether the group uses client sessions; this never changes for a group
 * @param historyId the random ID that the group got when it was created, restored or recovered from a disaster. It is 0
 *     before the first leader is elected, and in a group of an earlier release until all members are upgraded
 */
public record Configuration(
        List<Member> members,
        SortedSet<Long> voters,
        SortedSet<Long> outgoingVoters,
        SortedSet<Long> learners,
        SortedSet<Long> learnersNext,
        boolean autoLeave,
        boolean leaderLease,
        Sessions sessions,
        long historyId) {

    /** Whether a group uses client sessions. Sessions change the encoding of commands, so all members must agree. */
    public enum Sessions {
        /** Not recorded, because the group was created before this field existed. */
        UNKNOWN,
        /** The group was opened without sessions. */
        NONE,
        /** The group was opened with sessions. */
        KEPT;

        /**
         * {@return whether both values are compatible within one group}
         *
         * @param other the value from another member, or from another run of this member
         */
        public boolean isCompatibleWith(Sessions other) {
            return this == other || this == UNKNOWN || other == UNKNOWN;
        }

        /**
         * @param other as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #isCompatibleWith(Sessions)}.
         */
        @Deprecated
        public boolean agreesWith(Sessions other) {
            return isCompatibleWith(other);
        }

        /** {@return a human-readable description for messages} */
        public String describe() {
            return switch (this) {
                case UNKNOWN -> "with or without sessions";
                case NONE -> "without sessions";
                case KEPT -> "with sessions";
            };
        }

        /**
         * @return the same as the new name
         * @deprecated Use {@link #describe()}.
         */
        @Deprecated
        public String inWords() {
            return describe();
        }
    }

    private static final int FORMAT = 1;
    private static final int AUTO_LEAVE = 1;
    private static final int LEADER_LEASE = 2;
    private static final int WITHOUT_SESSIONS = 4;
    private static final int WITH_SESSIONS = 8;

    /** The history ID follows all other fields, where earlier releases do not look for it. */
    private static final int WITH_HISTORY = 16;
    /** The shared empty set. Every step checks whether sets are empty, and comparing references is faster. */
    private static final SortedSet<Long> NO_IDS = Collections.unmodifiableSortedSet(new TreeSet<>());

    /**
     * Creates a configuration with immutable copies of the collections, and checks that every ID belongs to a member.
     *
     * @param members exactly the members that are voters, outgoing voters or learners, in any order
     * @param voters the IDs of the voters
     * @param outgoingVoters the IDs of the voters of C_old, or empty
     * @param learners the IDs of the learners, none of which may be a voter
     * @param learnersNext the IDs of the outgoing voters that become learners
     * @param autoLeave whether the leader ends the joint configuration automatically
     * @param leaderLease whether leader leases are enabled for reads
     * @param sessions whether the group uses client sessions
     * @param historyId the ID of the group's history, or 0 if it has none
     */
    public Configuration {
        List<Member> sorted = new ArrayList<>(members);
        sorted.sort(Comparator.comparingLong(Member::id));
        members = List.copyOf(sorted);
        voters = immutableCopy(voters);
        outgoingVoters = immutableCopy(outgoingVoters);
        learners = immutableCopy(learners);
        learnersNext = immutableCopy(learnersNext);
        SortedSet<Long> named = new TreeSet<>(voters);
        named.addAll(outgoingVoters);
        named.addAll(learners);
        SortedSet<Long> known = new TreeSet<>();
        for (Member member : members) {
            if (!known.add(member.id())) {
                throw new IllegalArgumentException("member " + member.id() + " is listed twice");
            }
        }
        if (!known.equals(named)) {
            throw new IllegalArgumentException("invalid membership: the members have the IDs " + known
                    + ", but the voters and learners have the IDs " + named + "; both must be the same");
        }
        for (Long learner : learners) {
            if (voters.contains(learner) || outgoingVoters.contains(learner)) {
                throw new IllegalArgumentException("member " + learner + " cannot be both a voter and a learner");
            }
        }
    }

    /**
     * Creates a configuration without a history ID. The collections are copied.
     *
     * @param members exactly the members that are voters, outgoing voters or learners, in any order
     * @param voters the IDs of the voters
     * @param outgoingVoters the IDs of the voters of C_old, or empty
     * @param learners the IDs of the learners, none of which may be a voter
     * @param learnersNext the IDs of the outgoing voters that become learners
     * @param autoLeave whether the leader ends the joint configuration automatically
     * @param leaderLease whether leader leases are enabled for reads
     * @param sessions whether the group uses client sessions
     */
    public Configuration(
            List<Member> members,
            SortedSet<Long> voters,
            SortedSet<Long> outgoingVoters,
            SortedSet<Long> learners,
            SortedSet<Long> learnersNext,
            boolean autoLeave,
            boolean leaderLease,
            Sessions sessions) {
        this(members, voters, outgoingVoters, learners, learnersNext, autoLeave, leaderLease, sessions, 0);
    }

    /**
     * Creates a configuration that does not record whether the group uses sessions. The collections are copied.
     *
     * @param members exactly the members that are voters, outgoing voters or learners, in any order
     * @param voters the IDs of the voters
     * @param outgoingVoters the IDs of the voters of C_old, or empty
     * @param learners the IDs of the learners, none of which may be a voter
     * @param learnersNext the IDs of the outgoing voters that become learners
     * @param autoLeave whether the leader ends the joint configuration automatically
     * @param leaderLease whether leader leases are enabled for reads
     */
    public Configuration(
            List<Member> members,
            SortedSet<Long> voters,
            SortedSet<Long> outgoingVoters,
            SortedSet<Long> learners,
            SortedSet<Long> learnersNext,
            boolean autoLeave,
            boolean leaderLease) {
        this(members, voters, outgoingVoters, learners, learnersNext, autoLeave, leaderLease, Sessions.UNKNOWN);
    }

    /**
     * {@return a configuration with the same members and the given session mode}
     *
     * @param sessions whether the group uses client sessions
     */
    public Configuration with(Sessions sessions) {
        return sessions == this.sessions
                ? this
                : new Configuration(
                        members,
                        voters,
                        outgoingVoters,
                        learners,
                        learnersNext,
                        autoLeave,
                        leaderLease,
                        sessions,
                        historyId);
    }

    /**
     * {@return a configuration with the same members and the given history ID}
     *
     * @param historyId the ID of the group's history, or 0 for none
     */
    public Configuration withHistoryId(long historyId) {
        return new Configuration(
                members, voters, outgoingVoters, learners, learnersNext, autoLeave, leaderLease, sessions, historyId);
    }

    private static SortedSet<Long> immutableCopy(SortedSet<Long> ids) {
        return ids.isEmpty() ? NO_IDS : Collections.unmodifiableSortedSet(new TreeSet<>(ids));
    }

    /**
     * {@return a configuration that has only voters, is not joint and does not use leases}
     *
     * @param voters the voters, with unique IDs
     */
    public static Configuration ofVoters(List<Member> voters) {
        SortedSet<Long> ids = new TreeSet<>();
        voters.forEach(member -> ids.add(member.id()));
        return new Configuration(voters, ids, new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), false, false);
    }

    /** {@return the configuration of a group whose members are not known yet} */
    public static Configuration empty() {
        return ofVoters(List.of());
    }

    /** {@return whether this is a joint configuration, in which decisions need two majorities} */
    public boolean isJoint() {
        return outgoingVoters != NO_IDS;
    }

    /** {@return whether this configuration has learners} */
    public boolean hasLearners() {
        return learners != NO_IDS;
    }

    /**
     * {@return whether {@code id} is a voter or an outgoing voter}
     *
     * @param id any ID
     */
    public boolean isVoter(long id) {
        return voters.contains(id) || (isJoint() && outgoingVoters.contains(id));
    }

    /**
     * {@return whether {@code id} is a voter, an outgoing voter or a learner}
     *
     * @param id any ID
     */
    public boolean contains(long id) {
        return isVoter(id) || (hasLearners() && learners.contains(id));
    }

    /**
     * {@return the member with this ID, or empty if there is none}
     *
     * @param id any ID
     */
    public Optional<Member> member(long id) {
        return Optional.ofNullable(findMember(id));
    }

    private @Nullable Member findMember(long id) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).id() == id) {
                return members.get(i);
            }
        }
        return null;
    }

    /**
     * {@return the election priority of a member, or 0 if {@code id} is not a member}
     *
     * @param id any ID
     */
    public int priority(long id) {
        Member member = findMember(id);
        return member == null ? 0 : member.priority();
    }

    /** {@return the encoding of this configuration that log entries and snapshots use} */
    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.writeByte(encodeFlags());
            out.writeInt(members.size());
            for (Member member : members) {
                out.writeLong(member.id());
                out.writeUTF(member.address());
                out.writeLong(member.incarnation());
                out.writeInt(member.priority());
            }
            for (SortedSet<Long> ids : List.of(voters, outgoingVoters, learners, learnersNext)) {
                out.writeInt(ids.size());
                for (Long id : ids) {
                    out.writeLong(id);
                }
            }
            if (historyId != 0) {
                out.writeLong(historyId);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes the output of {@link #encode()}.
     *
     * @param encoded the bytes from the buffer's position to its limit; neither is changed
     * @return the configuration
     * @throws IllegalArgumentException if the bytes are not an encoded configuration
     */
    public static Configuration decode(ByteBuffer encoded) {
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(encoded.position(), bytes);
        try (DataInputStream in = new DataInputStream(new java.io.ByteArrayInputStream(bytes))) {
            int format = in.readByte();
            if (format != FORMAT) {
                throw new IllegalArgumentException("cannot read the Raft group's membership: it has format " + format
                        + ", but this version reads only format " + FORMAT
                        + "; the data is corrupt or from a newer version");
            }
            int flags = in.readByte();
            int memberCount = validateMemberCount(in.readInt(), bytes.length);
            List<Member> members = new ArrayList<>();
            for (int i = 0; i < memberCount; i++) {
                members.add(new Member(in.readLong(), in.readUTF(), in.readLong(), in.readInt()));
            }
            List<SortedSet<Long>> sets = new ArrayList<>();
            for (int set = 0; set < 4; set++) {
                SortedSet<Long> ids = new TreeSet<>();
                int count = validateMemberCount(in.readInt(), bytes.length);
                for (int i = 0; i < count; i++) {
                    ids.add(in.readLong());
                }
                sets.add(ids);
            }
            return new Configuration(
                    members,
                    sets.get(0),
                    sets.get(1),
                    sets.get(2),
                    sets.get(3),
                    (flags & AUTO_LEAVE) != 0,
                    (flags & LEADER_LEASE) != 0,
                    decodeSessionMode(flags),
                    (flags & WITH_HISTORY) != 0 ? in.readLong() : 0);
        } catch (IOException e) {
            throw new IllegalArgumentException("the encoded configuration is truncated", e);
        }
    }

    private int encodeFlags() {
        int flags =
                (autoLeave ? AUTO_LEAVE : 0) | (leaderLease ? LEADER_LEASE : 0) | (historyId != 0 ? WITH_HISTORY : 0);
        return switch (sessions) {
            case UNKNOWN -> flags;
            case NONE -> flags | WITHOUT_SESSIONS;
            case KEPT -> flags | WITH_SESSIONS;
        };
    }

    private static Sessions decodeSessionMode(int flags) {
        if ((flags & WITH_SESSIONS) != 0) {
            return Sessions.KEPT;
        }
        return (flags & WITHOUT_SESSIONS) != 0 ? Sessions.NONE : Sessions.UNKNOWN;
    }

    private static int validateMemberCount(int count, int limit) {
        if (count < 0 || count > limit) {
            throw new IllegalArgumentException(
                    "invalid encoded configuration: it declares " + count + " members in " + limit + " bytes");
        }
        return count;
    }
}
