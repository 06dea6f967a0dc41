package io.fairlead.server.adapter.zookeeper;

import io.fairlead.server.StartException;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a member accepts from its own ZooKeeper clients. The store knows none of it, so members may differ. */
record ZooKeeperOptions(
        int minSessionMillis, int maxSessionMillis, int maxBufferBytes, boolean hasSasl, SpringPayload springPayload) {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperOptions.class);
    private static final int DEFAULT_BUFFER_BYTES = 0xF_FFFF;
    private static final int MIN_BUFFER_BYTES = 1024;
    private static final int MAX_BUFFER_BYTES = 16 << 20;

    /** Besides a request, its command holds the identities of the client. */
    private static final int COMMAND_OVERHEAD_BYTES = 128 << 10;

    private static final Option MIN_SESSION = Option.of(
            "zookeeper-min-session-timeout",
            ValueType.DURATION,
            "4s",
            "Shortest session timeout that a ZooKeeper client gets (minSessionTimeout), at least 1s.");
    private static final Option MAX_SESSION = Option.of(
            "zookeeper-max-session-timeout",
            ValueType.DURATION,
            "40s",
            "Longest session timeout that a ZooKeeper client gets (maxSessionTimeout), up to 480h.");
    private static final Option MAX_BUFFER = Option.of(
            "zookeeper-max-buffer-bytes",
            ValueType.NUMBER,
            "0",
            "Maximum size of a ZooKeeper request, and so of a znode, up to 16777216 (16 MiB) and 1/16 of the heap."
                    + " 0 uses the system property jute.maxbuffer, or else 1048575.");
    private static final Option SASL = Option.of(
            "zookeeper-sasl",
            ValueType.SWITCH,
            "true",
            "Accept SASL DIGEST-MD5 on the ZooKeeper port. If that port is open, each password that is set is also"
                    + " stored as an MD5 hash, which is weaker than bcrypt.");

    private static final Option SPRING_PAYLOAD = Option.of(
            "zookeeper-spring-payload",
            ValueType.TEXT,
            "auto",
            "When instances of other protocols get the payload from which Spring Cloud ZooKeeper reads metadata, and"
                    + " which other Curator clients cannot read: always, never, or auto (while Spring Cloud applications"
                    + " and no other Curator clients are registered). Use the same value on all members.");

    static final List<Option> ALL = List.of(MIN_SESSION, MAX_SESSION, MAX_BUFFER, SASL, SPRING_PAYLOAD);

    static void validate(OptionValues values, List<String> problems) {
        Duration min = values.duration(MIN_SESSION);
        Duration max = values.duration(MAX_SESSION);
        if (min.compareTo(Duration.ofSeconds(1)) < 0
                || min.compareTo(max) > 0
                || max.compareTo(Duration.ofDays(20)) > 0) {
            problems.add("--" + MIN_SESSION.label() + " is " + values.text(MIN_SESSION) + " and --"
                    + MAX_SESSION.label() + " is " + values.text(MAX_SESSION)
                    + ", must be 1s to 480h with the minimum not above the maximum");
        }
        if (!values.text(SPRING_PAYLOAD).matches("(?i)auto|always|never")) {
            problems.add("--" + SPRING_PAYLOAD.label() + " is '" + values.text(SPRING_PAYLOAD)
                    + "', must be auto, always or never");
        }
        if (values.number(MAX_BUFFER) != 0) {
            values.number(MAX_BUFFER, MIN_BUFFER_BYTES, MAX_BUFFER_BYTES, problems);
        }
    }

    /** Throws a {@link StartException} if the largest znode would not fit into a response. */
    static ZooKeeperOptions read(OptionValues values, long maxResponseBytes) {
        int most = (int) Math.max(DEFAULT_BUFFER_BYTES, Math.min(MAX_BUFFER_BYTES, maxResponseBytes));
        int bytes = (int) values.number(MAX_BUFFER);
        if (bytes > most) {
            throw new StartException("--" + MAX_BUFFER.label() + " is " + bytes + ", but the heap allows only " + most
                    + ": lower it, or raise -Xmx in FAIRLEAD_JAVA_OPTS");
        }
        return new ZooKeeperOptions(
                (int) values.duration(MIN_SESSION).toMillis(),
                (int) values.duration(MAX_SESSION).toMillis(),
                bytes == 0 ? juteMaxBuffer(most) : bytes,
                values.isOn(SASL),
                SpringPayload.valueOf(values.text(SPRING_PAYLOAD).toUpperCase(Locale.ROOT)));
    }

    /** An application that embeds the server may have set the property for its own clients, so any value starts. */
    private static int juteMaxBuffer(int most) {
        int wanted = Integer.getInteger("jute.maxbuffer", DEFAULT_BUFFER_BYTES);
        int used = Math.max(MIN_BUFFER_BYTES, Math.min(most, wanted));
        if (used != wanted) {
            LOG.warn("jute.maxbuffer is outside the range of --{}: value={} used={}", MAX_BUFFER.label(), wanted, used);
        }
        return used;
    }

    /** The size of a write that must be accepted because the limit of a request was raised; 0 if it was not. */
    int raisedCommandBytes() {
        return maxBufferBytes > DEFAULT_BUFFER_BYTES ? maxBufferBytes + COMMAND_OVERHEAD_BYTES : 0;
    }

    /** Returns the timeout of a new session. */
    int sessionTimeout(int requestedMillis, String client) {
        int granted = Math.max(minSessionMillis, Math.min(maxSessionMillis, requestedMillis));
        if (granted < requestedMillis) {
            ZooKeeperLimits.SESSION_TIMEOUT.count();
        }
        if (granted != requestedMillis && RefusalLog.isDue("session timeout")) {
            LOG.info(
                    "ZooKeeper session timeout adjusted: client={} requested={}ms granted={}ms option=--{}",
                    client,
                    requestedMillis,
                    granted,
                    (granted < requestedMillis ? MAX_SESSION : MIN_SESSION).label());
        }
        return granted;
    }
}
