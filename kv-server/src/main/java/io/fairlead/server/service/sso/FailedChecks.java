package io.fairlead.server.service.sso;

import io.fairlead.kv.proto.User;
import io.fairlead.server.replica.Replica;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The people whose last check by this member has failed. Only the present term counts, because another member may have
 * confirmed them since.
 *
 * <p><b>Threads:</b> only that of {@link UserRefresher} changes it; any may call {@link #summary}.
 */
public final class FailedChecks {
    private static final Logger LOG = LoggerFactory.getLogger(FailedChecks.class);
    private static final int MAX_CAUSE_CHARS = 400;

    private final Replica replica;
    private final Clock clock;
    private final Map<String, Failure> byUser = new ConcurrentHashMap<>();
    private volatile long term;

    /**
     * What operators see.
     *
     * @param users the number of people whose last check has failed
     * @param suspended how many of them have lost access
     * @param seconds the longest time for which a person's checks have been failing
     * @param cause the name of that person, and why; empty if there is none
     */
    public record Summary(int users, long suspended, long seconds, String cause) {}

    /** {@code counted} is the number of failures since {@code confirmedMillis} that no outage explains. */
    private record Failure(String user, String cause, long sinceMillis, long confirmedMillis, int counted) {}

    /** Starts without failures. */
    public FailedChecks(Replica replica, Clock clock) {
        this.replica = replica;
        this.clock = clock;
    }

    void startRound(long roundTerm, List<String> users) {
        byUser.keySet().retainAll(roundTerm == term ? Set.copyOf(users) : Set.<String>of());
        term = roundTerm;
    }

    boolean contains(String user) {
        return byUser.containsKey(user);
    }

    void add(User user, String fullCause) {
        String name = user.getName().toStringUtf8();
        // A part of it is the provider's text.
        String cause = fullCause
                .substring(0, Math.min(fullCause.length(), MAX_CAUSE_CHARS))
                .replaceAll("\\p{C}", " ");
        long confirmed = user.getExternal().getConfirmedMillis();
        Failure last = byUser.get(name);
        if (last == null || !last.cause.equals(cause)) {
            LOG.warn("cannot check a single sign-on user, who keeps the groups: user={} cause={}", name, cause);
        }
        byUser.put(
                name,
                last == null || last.confirmedMillis != confirmed
                        ? new Failure(name, cause, clock.millis(), confirmed, 0)
                        : new Failure(name, cause, last.sinceMillis, confirmed, last.counted));
    }

    /** Records that no outage explains a user's last failure. Returns how many of those the user has had. */
    int count(User user) {
        Failure failure = byUser.computeIfPresent(
                user.getName().toStringUtf8(),
                (name, last) ->
                        new Failure(name, last.cause, last.sinceMillis, last.confirmedMillis, last.counted + 1));
        return failure == null || failure.confirmedMillis != user.getExternal().getConfirmedMillis()
                ? 0
                : failure.counted;
    }

    void remove(String user) {
        byUser.remove(user);
    }

    /** Summarizes the failures of the present term. */
    public Summary summary() {
        List<Failure> all = byUser.values().stream()
                .sorted(Comparator.comparingLong(Failure::sinceMillis))
                .toList();
        if (all.isEmpty() || replica.raftStatus().term() != term) {
            return new Summary(0, 0, 0, "");
        }
        long now = clock.millis();
        long suspended = all.stream()
                .filter(failure -> {
                    User user = replica.accounts().user(failure.user);
                    return user == null || user.getExternal().getValidUntilMillis() <= now;
                })
                .count();
        Failure oldest = all.get(0);
        return new Summary(all.size(), suspended, (now - oldest.sinceMillis) / 1000, oldest.user + ": " + oldest.cause);
    }
}
