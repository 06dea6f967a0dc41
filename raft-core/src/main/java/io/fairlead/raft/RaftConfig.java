package io.fairlead.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the members of a Raft group. Use the same settings on all members, so that they behave alike.
 * Instances are immutable and are created with {@link #builder()}. The defaults suit three members in one region.
 */
public final class RaftConfig {
    private static final long DEFAULT_LOG_CACHE_BYTES = 64L << 20;

    private final Builder values;

    private RaftConfig(Builder values) {
        this.values = values;
    }

    /** {@return a configuration in which every setting has its default value} */
    public static RaftConfig defaults() {
        return builder().build();
    }

    /** {@return a builder that starts from the defaults} */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * {@return the minimum time that a follower waits without contact from a leader before it starts an election} Each
     * actual timeout is a random value between this time and twice this time (Raft paper, §5.2).
     */
    public Duration electionTimeout() {
        return values.electionTimeout;
    }

    /** {@return the time between the heartbeats of an idle leader} */
    public Duration heartbeatInterval() {
        return values.heartbeatInterval;
    }

    /**
     * {@return how long a proposal or read may wait before it fails} A proposal that may have reached a leader fails
     * with {@link OutcomeUnknownException}, because it can still take effect.
     */
    public Duration requestTimeout() {
        return values.requestTimeout;
    }

    /** {@return the timeout for the leadership transfer that a leader attempts when it is closed} */
    public Duration shutdownTransferTimeout() {
        return values.shutdownTransferTimeout;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #shutdownTransferTimeout()}.
     */
    @Deprecated
    public Duration shutdownPatience() {
        return shutdownTransferTimeout();
    }

    /** {@return the maximum size of one command, in bytes} A larger command is rejected. */
    public int maxEntryBytes() {
        return values.maxEntryBytes;
    }

    /**
     * {@return the size limit for the entries in one AppendEntries message, in bytes} A larger entry is still sent, in
     * a message of its own.
     */
    public int maxAppendBytes() {
        return values.maxAppendBytes;
    }

    /** {@return the maximum number of AppendEntries messages in flight to one follower} */
    public int maxInflightMessages() {
        return values.maxInflightMessages;
    }

    /** {@return the maximum size of the entries in flight to one follower, in bytes} */
    public long maxInflightBytes() {
        return values.maxInflightBytes;
    }

    /**
     * {@return the maximum total size of the uncommitted commands on the leader, in bytes} A proposal that would exceed
     * the limit is rejected as overloaded, unless no other command is uncommitted.
     */
    public long maxUncommittedBytes() {
        return values.maxUncommittedBytes;
    }

    /**
     * {@return the maximum number of pending proposals on one member, per group} Further proposals are rejected as
     * overloaded. The limit for pending reads is 8 times this number.
     */
    public int maxPendingProposals() {
        return values.maxPendingProposals;
    }

    /**
     * {@return the maximum total size of the pending proposals on one member, in bytes per group} Further proposals are
     * rejected as overloaded. A single proposal may exceed this limit.
     */
    public long maxPendingBytes() {
        return values.maxPendingBytes;
    }

    /**
     * {@return the size of the in-memory cache of recent log entries, in bytes per group} The whole cache is used only
     * while followers or the state machine still need the entries. Entries that all of them already have use at most
     * 1/32 of it. {@link #logMemoryBytes()} limits all groups together.
     */
    public long logCacheBytes() {
        return Objects.requireNonNullElse(values.logCacheBytes, DEFAULT_LOG_CACHE_BYTES);
    }

    /**
     * {@return the heap for the log entries of all groups of a node, in bytes} Above it, followers and state machines
     * get their entries from disk. A leader's uncommitted entries count toward it, but always stay in memory.
     */
    public long logMemoryBytes() {
        if (values.logMemoryBytes != null) {
            return values.logMemoryBytes;
        }
        long heapShare = Math.max(16L << 20, Runtime.getRuntime().maxMemory() / 8);
        return Math.max(heapShare, Objects.requireNonNullElse(values.logCacheBytes, 0L));
    }

    /** {@return the full size of one segment file of the write-ahead log, in bytes} Only a busy log uses files of this size. */
    public int segmentBytes() {
        return values.segmentBytes;
    }

    /**
     * {@return the number of applied entries between automatic snapshots} This applies only to a state machine that
     * keeps its state in memory.
     */
    public long snapshotEveryEntries() {
        return values.snapshotEveryEntries;
    }

    /**
     * {@return the size of the applied entries, in bytes, that triggers an automatic snapshot} If the previous snapshot is larger, its size is used instead. This applies to a state machine that keeps its state in memory, and to one with file snapshots while its durable index does not advance.
     */
    public long snapshotEveryBytes() {
        return values.snapshotEveryBytes;
    }

    /**
     * {@return the rate limit for snapshot transfers, in bytes per second} The limit is shared by all groups of a node.
     * It applies separately to sending and to receiving.
     */
    public long snapshotBytesPerSecond() {
        return values.snapshotBytesPerSecond;
    }

    /**
     * {@return the number of recent entries that log compaction keeps even if a snapshot covers them} A follower that
     * lags slightly can then catch up without a snapshot. {@link #retainedBytes()} can reduce this number.
     */
    public long retainedEntries() {
        return values.retainedEntries;
    }

    /**
     * {@return the size limit for the entries that log compaction keeps even if a snapshot covers them, in bytes} Up to
     * 16 times as much is kept while an active follower still needs the entries.
     */
    public long retainedBytes() {
        return values.retainedBytes;
    }

    /**
     * {@return whether idle groups quiesce} The members of a quiesced group exchange no messages until the group is
     * used again. They rely on one heartbeat per pair of processes instead. This is intended for processes with very
     * many groups. Use the same value on all members.
     */
    public boolean quiesceIdleGroups() {
        return values.quiesceIdleGroups;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #quiesceIdleGroups()}.
     */
    @Deprecated
    public boolean idleGroupsGoQuiet() {
        return quiesceIdleGroups();
    }

    /**
     * {@return the timeout for requests while no leader is known} It is never longer than {@link #requestTimeout()}.
     * With a shorter value, a member that is cut off from the others fails requests early, so that its clients can try
     * another member. With a value much longer than an election, a leader change causes no such failures.
     */
    public Duration leaderWaitTimeout() {
        Duration configured = values.leaderWaitTimeout;
        return configured == null || configured.compareTo(requestTimeout()) > 0 ? requestTimeout() : configured;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #leaderWaitTimeout()}.
     */
    @Deprecated
    public Duration leaderPatience() {
        return leaderWaitTimeout();
    }

    /**
     * {@return whether a group stops on a member as soon as the leader reports that the member was removed} If false,
     * the member waits to be added again. This is useful for an application that moves groups between long-running
     * processes.
     */
    public boolean stopsWhenRemoved() {
        return values.stopsWhenRemoved;
    }

    /**
     * {@return whether this member, as the leader, adds processes that ask to join} Every process that the transport
     * accepts can then become a voter and read all data, so use mutual TLS. Set it on all members.
     */
    public boolean allowsJoining() {
        return values.allowsJoining;
    }

    /**
     * {@return how long a member tries to leave a group, and how long it tries to join one without contact with a
     * leader}
     */
    public Duration membershipTimeout() {
        return values.membershipTimeout;
    }

    /**
     * {@return how long a new member may take to catch up, in a join or a membership change} It must cover the transfer
     * of a snapshot.
     */
    public Duration catchUpTimeout() {
        return values.catchUpTimeout;
    }

    /**
     * {@return whether the consensus loop itself writes and syncs small batches of log entries} It does so only while a
     * sync takes less than 1% of the election timeout. This reduces the latency and CPU cost of a single write, but the
     * member does nothing else during the sync. If one sync suddenly takes longer than the election timeout, a leader
     * loses its leadership, which does not happen with this setting off. A member that is the only voter cannot lose
     * its leadership, so it always behaves as if the setting were on.
     */
    public boolean inlineLogSync() {
        return values.inlineLogSync;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #inlineLogSync()}.
     */
    @Deprecated
    public boolean loopWaitsForDisk() {
        return inlineLogSync();
    }

    /**
     * {@return warnings about settings that are valid but probably unintended, one line for each} The list is empty for
     * the defaults. A node logs the warnings when it starts.
     */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (electionTimeout().compareTo(Duration.ofMillis(50)) < 0) {
            warnings.add("election-timeout is " + electionTimeout().toMillis()
                    + "ms: a garbage collection pause can cause a leader change; use 100ms or more");
        }
        if (requestTimeout().compareTo(electionTimeout().multipliedBy(4)) < 0) {
            warnings.add("request-timeout is " + requestTimeout().toMillis()
                    + "ms: requests can time out during a leader change, which takes up to two election timeouts and"
                    + " sometimes longer; use at least 4 x election-timeout ("
                    + electionTimeout().toMillis() + "ms)");
        }
        if (maxInflightBytes() < maxAppendBytes()) {
            warnings.add("max-inflight-bytes (" + maxInflightBytes() + ") is less than max-append-bytes ("
                    + maxAppendBytes() + "): a follower receives more entries only after it has acknowledged the"
                    + " previous ones");
        }
        if (maxUncommittedBytes() < maxEntryBytes()) {
            warnings.add("max-uncommitted-bytes (" + maxUncommittedBytes() + ") is less than max-entry-bytes ("
                    + maxEntryBytes() + "): the largest commands are accepted only while no other command is"
                    + " uncommitted");
        }
        if (logCacheBytes() < maxInflightBytes()) {
            warnings.add("log-cache-bytes (" + logCacheBytes() + ") is less than max-inflight-bytes ("
                    + maxInflightBytes() + "): entries for slightly lagging followers are read from disk");
        }
        if (segmentBytes() < maxAppendBytes()) {
            warnings.add("segment-bytes (" + segmentBytes() + ") is less than max-append-bytes (" + maxAppendBytes()
                    + "): nearly every batch starts a new segment file");
        }
        return List.copyOf(warnings);
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #warnings()}.
     */
    @Deprecated
    public List<String> advice() {
        return warnings();
    }

    /** Builds a {@link RaftConfig}. */
    public static final class Builder {
        private Duration electionTimeout = Duration.ofMillis(150);
        private Duration heartbeatInterval = Duration.ofMillis(50);
        private Duration requestTimeout = Duration.ofSeconds(5);
        private @Nullable Duration leaderWaitTimeout;
        private Duration shutdownTransferTimeout = Duration.ofSeconds(2);
        private int maxEntryBytes = 8 << 20;
        private int maxAppendBytes = 1 << 20;
        private int maxInflightMessages = 256;
        private long maxInflightBytes = 16L << 20;
        private long maxUncommittedBytes = 256L << 20;
        private int maxPendingProposals = 8192;
        private long maxPendingBytes = 64L << 20;
        private @Nullable Long logCacheBytes;
        private @Nullable Long logMemoryBytes;
        private int segmentBytes = 64 << 20;
        private long snapshotEveryEntries = 100_000;
        private long snapshotEveryBytes = 128L << 20;
        private long snapshotBytesPerSecond = 128L << 20;
        private long retainedEntries = 10_000;
        private long retainedBytes = 64L << 20;
        private boolean quiesceIdleGroups;
        private boolean inlineLogSync;
        private boolean stopsWhenRemoved = true;
        private boolean allowsJoining;
        private Duration membershipTimeout = Duration.ofSeconds(30);
        private Duration catchUpTimeout = Duration.ofHours(1);

        private Builder() {}

        private Builder(Builder other) {
            electionTimeout = other.electionTimeout;
            heartbeatInterval = other.heartbeatInterval;
            requestTimeout = other.requestTimeout;
            leaderWaitTimeout = other.leaderWaitTimeout;
            shutdownTransferTimeout = other.shutdownTransferTimeout;
            maxEntryBytes = other.maxEntryBytes;
            maxAppendBytes = other.maxAppendBytes;
            maxInflightMessages = other.maxInflightMessages;
            maxInflightBytes = other.maxInflightBytes;
            maxUncommittedBytes = other.maxUncommittedBytes;
            maxPendingProposals = other.maxPendingProposals;
            maxPendingBytes = other.maxPendingBytes;
            logCacheBytes = other.logCacheBytes;
            logMemoryBytes = other.logMemoryBytes;
            segmentBytes = other.segmentBytes;
            snapshotEveryEntries = other.snapshotEveryEntries;
            snapshotEveryBytes = other.snapshotEveryBytes;
            snapshotBytesPerSecond = other.snapshotBytesPerSecond;
            retainedEntries = other.retainedEntries;
            retainedBytes = other.retainedBytes;
            quiesceIdleGroups = other.quiesceIdleGroups;
            inlineLogSync = other.inlineLogSync;
            stopsWhenRemoved = other.stopsWhenRemoved;
            allowsJoining = other.allowsJoining;
            membershipTimeout = other.membershipTimeout;
            catchUpTimeout = other.catchUpTimeout;
        }

        /**
         * Sets the minimum {@linkplain RaftConfig#electionTimeout() election timeout}.
         *
         * @param electionTimeout from 3 heartbeat intervals to 50 s; the default is 150 ms
         * @return this builder
         */
        public Builder electionTimeout(Duration electionTimeout) {
            this.electionTimeout = electionTimeout;
            return this;
        }

        /**
         * Sets {@link RaftConfig#heartbeatInterval()}.
         *
         * @param heartbeatInterval at least 1 ms; the default is 50 ms
         * @return this builder
         */
        public Builder heartbeatInterval(Duration heartbeatInterval) {
            this.heartbeatInterval = heartbeatInterval;
            return this;
        }

        /**
         * Sets {@link RaftConfig#requestTimeout()}.
         *
         * @param requestTimeout at least the election timeout; the default is 5 s
         * @return this builder
         */
        public Builder requestTimeout(Duration requestTimeout) {
            this.requestTimeout = requestTimeout;
            return this;
        }

        /**
         * Sets the timeout for the leadership transfer that a leader attempts when it is closed.
         *
         * @param shutdownTransferTimeout zero closes a leader without a leadership transfer; the default is 2 s
         * @return this builder
         */
        public Builder shutdownTransferTimeout(Duration shutdownTransferTimeout) {
            this.shutdownTransferTimeout = shutdownTransferTimeout;
            return this;
        }

        /**
         * @param shutdownTransferTimeout as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #shutdownTransferTimeout(Duration)}.
         */
        @Deprecated
        public Builder shutdownPatience(Duration shutdownTransferTimeout) {
            return shutdownTransferTimeout(shutdownTransferTimeout);
        }

        /**
         * Sets the maximum size of one command, in bytes.
         *
         * @param maxEntryBytes at least 1 KiB; the default is 8 MiB
         * @return this builder
         */
        public Builder maxEntryBytes(int maxEntryBytes) {
            this.maxEntryBytes = maxEntryBytes;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#maxAppendBytes() size limit} for the entries in one AppendEntries message.
         *
         * @param maxAppendBytes at least 1; the default is 1 MiB
         * @return this builder
         */
        public Builder maxAppendBytes(int maxAppendBytes) {
            this.maxAppendBytes = maxAppendBytes;
            return this;
        }

        /**
         * Sets the maximum number of AppendEntries messages in flight to one follower.
         *
         * @param maxInflightMessages at least 1; the default is 256
         * @return this builder
         */
        public Builder maxInflightMessages(int maxInflightMessages) {
            this.maxInflightMessages = maxInflightMessages;
            return this;
        }

        /**
         * Sets the maximum size of the entries in flight to one follower.
         *
         * @param maxInflightBytes at least 1; the default is 16 MiB
         * @return this builder
         */
        public Builder maxInflightBytes(long maxInflightBytes) {
            this.maxInflightBytes = maxInflightBytes;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#maxUncommittedBytes() size limit} for the leader's uncommitted commands.
         *
         * @param maxUncommittedBytes at least 1; the default is 256 MiB
         * @return this builder
         */
        public Builder maxUncommittedBytes(long maxUncommittedBytes) {
            this.maxUncommittedBytes = maxUncommittedBytes;
            return this;
        }

        /**
         * Sets {@link RaftConfig#maxPendingProposals()}.
         *
         * @param maxPendingProposals at least 1; the default is 8,192
         * @return this builder
         */
        public Builder maxPendingProposals(int maxPendingProposals) {
            this.maxPendingProposals = maxPendingProposals;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#maxPendingBytes() size limit} for the pending proposals on one member.
         *
         * @param maxPendingBytes at least 1; the default is 64 MiB
         * @return this builder
         */
        public Builder maxPendingBytes(long maxPendingBytes) {
            this.maxPendingBytes = maxPendingBytes;
            return this;
        }

        /**
         * Sets the size of the {@linkplain RaftConfig#logCacheBytes() cache of recent log entries}.
         *
         * @param logCacheBytes at least 0; the default is 64 MiB
         * @return this builder
         */
        public Builder logCacheBytes(long logCacheBytes) {
            this.logCacheBytes = logCacheBytes;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#logMemoryBytes() heap for the log entries of all groups}.
         *
         * @param logMemoryBytes at least 0; the default is the largest of 1/8 of the maximum heap, 16 MiB, and {@code logCacheBytes} if that is set
         * @return this builder
         */
        public Builder logMemoryBytes(long logMemoryBytes) {
            this.logMemoryBytes = logMemoryBytes;
            return this;
        }

        /**
         * Sets the size of one segment file of the write-ahead log.
         *
         * @param segmentBytes at least 4 KiB; the default is 64 MiB
         * @return this builder
         */
        public Builder segmentBytes(int segmentBytes) {
            this.segmentBytes = segmentBytes;
            return this;
        }

        /**
         * Sets the number of applied entries between {@linkplain RaftConfig#snapshotEveryEntries() automatic
         * snapshots}.
         *
         * @param snapshotEveryEntries at least 1; the default is 100,000
         * @return this builder
         */
        public Builder snapshotEveryEntries(long snapshotEveryEntries) {
            this.snapshotEveryEntries = snapshotEveryEntries;
            return this;
        }

        /**
         * Sets the size of the applied entries between {@linkplain RaftConfig#snapshotEveryBytes() automatic snapshots}.
         *
         * @param snapshotEveryBytes at least 1; the default is 128 MiB
         * @return this builder
         */
        public Builder snapshotEveryBytes(long snapshotEveryBytes) {
            this.snapshotEveryBytes = snapshotEveryBytes;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#snapshotBytesPerSecond() rate limit} for snapshot transfers.
         *
         * @param snapshotBytesPerSecond at least 64 KiB; the default is 128 MiB
         * @return this builder
         */
        public Builder snapshotBytesPerSecond(long snapshotBytesPerSecond) {
            this.snapshotBytesPerSecond = snapshotBytesPerSecond;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#retainedEntries() number of recent entries} that log compaction keeps.
         *
         * @param retainedEntries at least 0; the default is 10,000
         * @return this builder
         */
        public Builder retainedEntries(long retainedEntries) {
            this.retainedEntries = retainedEntries;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#retainedBytes() size limit} for the entries that log compaction keeps.
         *
         * @param retainedBytes at least 0; the default is 64 MiB
         * @return this builder
         */
        public Builder retainedBytes(long retainedBytes) {
            this.retainedBytes = retainedBytes;
            return this;
        }

        /**
         * Sets whether idle groups {@linkplain RaftConfig#quiesceIdleGroups() quiesce}, which stops their heartbeats.
         *
         * @param quiesceIdleGroups true or false; the default is false
         * @return this builder
         */
        public Builder quiesceIdleGroups(boolean quiesceIdleGroups) {
            this.quiesceIdleGroups = quiesceIdleGroups;
            return this;
        }

        /**
         * @param quiesceIdleGroups as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #quiesceIdleGroups(boolean)}.
         */
        @Deprecated
        public Builder idleGroupsGoQuiet(boolean quiesceIdleGroups) {
            return quiesceIdleGroups(quiesceIdleGroups);
        }

        /**
         * Sets the {@linkplain RaftConfig#leaderWaitTimeout() timeout for requests while no leader is known}.
         *
         * @param leaderWaitTimeout at least the election timeout; the default is the request timeout
         * @return this builder
         */
        public Builder leaderWaitTimeout(Duration leaderWaitTimeout) {
            this.leaderWaitTimeout = leaderWaitTimeout;
            return this;
        }

        /**
         * @param leaderWaitTimeout as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #leaderWaitTimeout(Duration)}.
         */
        @Deprecated
        public Builder leaderPatience(Duration leaderWaitTimeout) {
            return leaderWaitTimeout(leaderWaitTimeout);
        }

        /**
         * Sets whether a group {@linkplain RaftConfig#stopsWhenRemoved() stops} on a member that was removed from it.
         *
         * @param stopsWhenRemoved true or false; the default is true
         * @return this builder
         */
        public Builder stopsWhenRemoved(boolean stopsWhenRemoved) {
            this.stopsWhenRemoved = stopsWhenRemoved;
            return this;
        }

        /**
         * Sets whether other processes may {@linkplain RaftConfig#allowsJoining() join}.
         *
         * @param allowsJoining true or false; the default is false
         * @return this builder
         */
        public Builder allowsJoining(boolean allowsJoining) {
            this.allowsJoining = allowsJoining;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#membershipTimeout() timeout} for leaving, and for finding a leader to join.
         *
         * @param membershipTimeout 1 ms to 365 days; the default is 30 s
         * @return this builder
         */
        public Builder membershipTimeout(Duration membershipTimeout) {
            this.membershipTimeout = membershipTimeout;
            return this;
        }

        /**
         * Sets the {@linkplain RaftConfig#catchUpTimeout() timeout} for a new member to catch up.
         *
         * @param catchUpTimeout 1 ms to 365 days; the default is 1 h
         * @return this builder
         */
        public Builder catchUpTimeout(Duration catchUpTimeout) {
            this.catchUpTimeout = catchUpTimeout;
            return this;
        }

        /**
         * Sets whether the consensus loop {@linkplain RaftConfig#inlineLogSync() writes and syncs} small batches of
         * log entries itself.
         *
         * @param inlineLogSync true or false; the default is false
         * @return this builder
         */
        public Builder inlineLogSync(boolean inlineLogSync) {
            this.inlineLogSync = inlineLogSync;
            return this;
        }

        /**
         * @param inlineLogSync as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #inlineLogSync(boolean)}.
         */
        @Deprecated
        public Builder loopWaitsForDisk(boolean inlineLogSync) {
            return inlineLogSync(inlineLogSync);
        }

        /**
         * Validates the settings and builds the configuration.
         *
         * @return an immutable copy of the settings; later changes to this builder do not affect it
         * @throws InvalidConfigException if any setting is invalid; the exception lists every problem
         */
        public RaftConfig build() {
            List<String> problems = new ArrayList<>();
            if (heartbeatInterval.compareTo(Duration.ofMillis(1)) < 0) {
                problems.add("heartbeat-interval is " + heartbeatInterval.toMillis() + "ms, must be at least 1ms");
            }
            if (electionTimeout.compareTo(heartbeatInterval.multipliedBy(3)) < 0) {
                problems.add("election-timeout is " + electionTimeout.toMillis()
                        + "ms, must be at least 3 x heartbeat-interval (" + heartbeatInterval.toMillis()
                        + "ms), or one or two lost heartbeats cause a leader change; increase election-timeout or"
                        + " decrease heartbeat-interval");
            }
            if (electionTimeout.compareTo(Duration.ofSeconds(50)) > 0) {
                problems.add("election-timeout is " + electionTimeout.toSeconds()
                        + "s, must be at most 50s: it determines how long a group has no leader after the leader"
                        + " crashes");
            }
            if (leaderWaitTimeout != null && leaderWaitTimeout.compareTo(electionTimeout) < 0) {
                problems.add("leader-wait-timeout is " + leaderWaitTimeout.toMillis()
                        + " ms, must be at least the election-timeout of " + electionTimeout.toMillis() + " ms");
            }
            if (requestTimeout.compareTo(electionTimeout) < 0) {
                problems.add("request-timeout is " + requestTimeout.toMillis()
                        + "ms, must be at least election-timeout, or requests fail during every election");
            }
            checkTimeout(problems, "membership-timeout", membershipTimeout);
            checkTimeout(problems, "catch-up-timeout", catchUpTimeout);
            checkMinimum(problems, "max-entry-bytes", maxEntryBytes, 1024);
            checkMinimum(problems, "max-append-bytes", maxAppendBytes, 1);
            checkMinimum(problems, "max-inflight-messages", maxInflightMessages, 1);
            checkMinimum(problems, "max-inflight-bytes", maxInflightBytes, 1);
            checkMinimum(problems, "max-uncommitted-bytes", maxUncommittedBytes, 1);
            checkMinimum(problems, "max-pending-proposals", maxPendingProposals, 1);
            checkMinimum(problems, "max-pending-bytes", maxPendingBytes, 1);
            checkMinimum(problems, "log-cache-bytes", Objects.requireNonNullElse(logCacheBytes, 0L), 0);
            checkMinimum(problems, "log-memory-bytes", Objects.requireNonNullElse(logMemoryBytes, 0L), 0);
            checkMinimum(problems, "segment-bytes", segmentBytes, 4096);
            checkMinimum(problems, "snapshot-every-entries", snapshotEveryEntries, 1);
            checkMinimum(problems, "snapshot-every-bytes", snapshotEveryBytes, 1);
            checkMinimum(problems, "snapshot-bytes-per-second", snapshotBytesPerSecond, 64 << 10);
            checkMinimum(problems, "retained-entries", retainedEntries, 0);
            checkMinimum(problems, "retained-bytes", retainedBytes, 0);
            if (!problems.isEmpty()) {
                throw new InvalidConfigException(problems);
            }
            return new RaftConfig(new Builder(this));
        }

        private static void checkTimeout(List<String> problems, String name, Duration value) {
            if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(Duration.ofDays(365)) > 0) {
                problems.add(name + " is " + value + ", must be between 1ms and 365 days");
            }
        }

        private static void checkMinimum(List<String> problems, String name, long value, long minimum) {
            if (value < minimum) {
                problems.add(name + " is " + value + ", must be at least " + minimum);
            }
        }
    }
}
