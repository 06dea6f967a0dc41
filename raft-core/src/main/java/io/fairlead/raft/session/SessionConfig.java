package io.fairlead.raft.session;

import io.fairlead.raft.Codec;
import io.fairlead.raft.InvalidConfigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of a group's client sessions. Instances are immutable and are created with {@link #builder}.
 *
 * <p>Members may have different settings, for example during a rolling change. The values that all members must agree
 * on are stored in the log entry that opens a session.
 *
 * @param <R> the result type of the state machine
 */
public final class SessionConfig<R> {
    private final ResultCodec<R> codec;
    private final Duration timeout;
    private final int maxSessions;
    private final int maxInflightCommands;
    private final Duration commandTimeout;

    private SessionConfig(Builder<R> builder) {
        this.codec = builder.codec;
        this.timeout = builder.timeout;
        this.maxSessions = builder.maxSessions;
        this.maxInflightCommands = builder.maxInflightCommands;
        this.commandTimeout = builder.commandTimeout;
    }

    /**
     * {@return a builder that starts from the defaults}
     *
     * @param <R> the result type of the state machine
     * @param codec serializes and deserializes the results
     */
    public static <R> Builder<R> builder(ResultCodec<R> codec) {
        return new Builder<>(codec);
    }

    /**
     * {@return a builder that starts from the defaults}
     *
     * @param <R> the result type of the state machine
     * @param codec serializes and deserializes the results
     */
    public static <R> Builder<R> builder(Codec<R> codec) {
        return new Builder<>(ResultCodec.of(codec));
    }

    /**
     * {@return a configuration in which every setting has its default value}
     *
     * @param <R> the result type of the state machine
     * @param codec serializes and deserializes the results
     */
    public static <R> SessionConfig<R> of(ResultCodec<R> codec) {
        return builder(codec).build();
    }

    /**
     * {@return a configuration in which every setting has its default value}
     *
     * @param <R> the result type of the state machine
     * @param codec serializes and deserializes the results
     */
    public static <R> SessionConfig<R> of(Codec<R> codec) {
        return builder(codec).build();
    }

    /** {@return the codec for the results of the state machine} */
    public ResultCodec<R> codec() {
        return codec;
    }

    /**
     * {@return how long a session may go without a command or keep-alive before it expires} It is measured with the
     * time that the leader writes to the log.
     */
    public Duration timeout() {
        return timeout;
    }

    /** {@return the maximum number of sessions} Opening another one evicts the least recently used session. */
    public int maxSessions() {
        return maxSessions;
    }

    /**
     * {@return the maximum number of commands in flight per session} This is also the number of results that are stored
     * for a session.
     */
    public int maxInflightCommands() {
        return maxInflightCommands;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #maxInflightCommands()}.
     */
    @Deprecated
    public int maxUnanswered() {
        return maxInflightCommands();
    }

    /** {@return the default timeout of a command, including all retries} */
    public Duration commandTimeout() {
        return commandTimeout;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #commandTimeout()}.
     */
    @Deprecated
    public Duration patience() {
        return commandTimeout();
    }

    /**
     * Builds a {@link SessionConfig}.
     *
     * @param <R> the result type of the state machine
     */
    public static final class Builder<R> {
        private final ResultCodec<R> codec;
        private Duration timeout = Duration.ofMinutes(1);
        private int maxSessions = 10_000;
        private int maxInflightCommands = 128;
        private Duration commandTimeout = Duration.ofSeconds(30);

        private Builder(ResultCodec<R> codec) {
            this.codec = codec;
        }

        /**
         * Sets how long a session may go without a command or keep-alive before it expires.
         *
         * @param timeout at least 100 ms; the default is 1 minute
         * @return this builder
         */
        public Builder<R> timeout(Duration timeout) {
            this.timeout = timeout;
            return this;
        }

        /**
         * Sets the maximum number of sessions. Opening another one evicts the least recently used session.
         *
         * @param maxSessions at least 1; the default is 10,000
         * @return this builder
         */
        public Builder<R> maxSessions(int maxSessions) {
            this.maxSessions = maxSessions;
            return this;
        }

        /**
         * Sets the maximum number of commands in flight per session.
         *
         * @param maxInflightCommands at least 1; the default is 128
         * @return this builder
         */
        public Builder<R> maxInflightCommands(int maxInflightCommands) {
            this.maxInflightCommands = maxInflightCommands;
            return this;
        }

        /**
         * @param maxInflightCommands as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #maxInflightCommands(int)}.
         */
        @Deprecated
        public Builder<R> maxUnanswered(int maxInflightCommands) {
            return maxInflightCommands(maxInflightCommands);
        }

        /**
         * Sets the default timeout of a command, including all retries.
         *
         * @param commandTimeout at least 1 ms; the default is 30 s
         * @return this builder
         */
        public Builder<R> commandTimeout(Duration commandTimeout) {
            this.commandTimeout = commandTimeout;
            return this;
        }

        /**
         * @param commandTimeout as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #commandTimeout(Duration)}.
         */
        @Deprecated
        public Builder<R> patience(Duration commandTimeout) {
            return commandTimeout(commandTimeout);
        }

        /**
         * Validates the settings and builds the configuration.
         *
         * @return an immutable copy of the settings; later changes to this builder do not affect it
         * @throws InvalidConfigException if any setting is invalid; the exception lists every problem
         */
        public SessionConfig<R> build() {
            List<String> problems = new ArrayList<>();
            if (timeout.compareTo(Duration.ofMillis(100)) < 0) {
                problems.add("session timeout is " + timeout.toMillis()
                        + "ms, must be at least 100ms, or sessions expire while their clients wait for a leader");
            }
            if (commandTimeout.compareTo(Duration.ofMillis(1)) < 0) {
                problems.add("command-timeout is " + commandTimeout.toMillis() + "ms, must be at least 1ms");
            }
            if (maxSessions < 1) {
                problems.add("max-sessions is " + maxSessions + ", must be at least 1");
            }
            if (maxInflightCommands < 1) {
                problems.add("max-inflight-commands is " + maxInflightCommands + ", must be at least 1");
            }
            if (!problems.isEmpty()) {
                throw new InvalidConfigException(problems);
            }
            return new SessionConfig<>(this);
        }
    }
}
