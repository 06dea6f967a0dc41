package io.fairlead.server.service.healthcheck;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.fairlead.kv.Feature;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckSecrets;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Reachability;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.SelfPreservation;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes one check of an instance, and records the changes of its status. A probe that the member does not send is not
 * a failure of the instance.
 *
 * <p>The instance's owner always probes, and the other members do while the check is critical. One that reaches the
 * instance then decides the status, until it fails too or the owner succeeds. A member votes for the removal when its probe
 * fails and it, or another member, has seen only failures for all of the check's time. See {@link ProbeReports}.
 *
 * <p><b>Threads:</b> the worker of its scheduler.
 */
final class ActiveCheck implements TaskScheduler.Task {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveCheck.class);
    private static final int MAX_REASON_LENGTH = 200;

    /** A member that takes checks over probes all of them within this time, or within their interval. */
    private static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    /** How often a failing check records a new cause at most. */
    private static final long OUTPUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A write is repeated if another check of the instance has changed the record first. */
    private static final int MAX_WRITES = 8;

    private final Context context;
    private final Subject subject;
    private final long hash;
    private final boolean isTakeover;
    private final ResultCounter counter = new ResultCounter();
    private @Nullable Long criticalSinceNanos;
    private @Nullable Long writtenNanos;
    private @Nullable Long explainedNanos;
    private boolean isSlow;
    private boolean isCancelled;
    private boolean hasVoted;

    /** Votes up to this revision are about an earlier failure. */
    private long recoveredRevision;

    /** Null until this member has made a report. */
    private @Nullable String reportPrefix;

    /** What all checks share. */
    record Context(
            Replica replica,
            Registry registry,
            SelfPreservation selfPreservation,
            ProberRoster roster,
            ProbeReports reports,
            InstanceProbe probe,
            Worker worker,
            TaskStatistics statistics) {}

    /** It has one check, except below feature level 2, where the probes of an instance have one status. */
    private record Subject(
            ProberRoster.Share share, String host, long registeredMillis, List<String> ids, List<CheckSpec> specs) {
        static Subject of(ProberRoster.Share share, Instance instance, List<Check> checks) {
            return new Subject(
                    share,
                    instance.host(),
                    instance.registeredMillis(),
                    checks.stream().map(Check::id).toList(),
                    checks.stream().map(Check::definition).toList());
        }
    }

    private ActiveCheck(Context context, ProberRoster.Share share, RegisteredInstance registered, List<Check> checks) {
        Instance instance = registered.instance();
        this.context = context;
        recoveredRevision = registered.revision();
        subject = Subject.of(share, instance, checks);
        hash = ProberRoster.mix(31L * instance.key().hashCode() + subject.ids.hashCode());
        isTakeover = !checks.get(0).output().isEmpty() && context.roster.owns(instance);
    }

    /** The probes of an instance that this member has to run. */
    static List<TaskScheduler.Task> of(Context context, RegisteredInstance registered) {
        Instance instance = registered.instance();
        List<Check> checks = instance.checks().stream()
                .filter(check -> check.kind().isProbed())
                .toList();
        ProberRoster.Share share = checks.isEmpty() ? null : context.roster.shareWith(instance);
        if (share == null) {
            return List.of();
        }
        return (share.isOfLeader() ? Stream.of(checks) : checks.stream().map(List::of))
                .filter(together -> mustProbe(context, instance, together.get(0)))
                .<TaskScheduler.Task>map(together -> new ActiveCheck(context, share, registered, together))
                .toList();
    }

    private static boolean mustProbe(Context context, Instance instance, Check check) {
        return context.roster.owns(instance)
                || (check.status() == CheckStatus.CRITICAL && !check.output().isEmpty())
                || context.reports.substitutes(instance, check.id());
    }

    @Override
    public void onRecord(RegisteredInstance registered) {
        Check check = registered.instance().findCheck(subject.ids.get(0));
        if (check == null || check.status() != CheckStatus.CRITICAL) {
            criticalSinceNanos = null;
            recoveredRevision = registered.revision();
        }
    }

    @Override
    public void onCancelled() {
        isCancelled = true;
        abandonReports();
    }

    private void abandonReports() {
        if (reportPrefix != null) {
            context.reports.abandon(reportPrefix);
            reportPrefix = null;
        }
    }

    @Override
    public Object subject() {
        return subject;
    }

    @Override
    public long firstDelayNanos() {
        return isTakeover ? Math.floorMod(hash, Math.min(intervalNanos(), TAKEOVER_NANOS)) : 0;
    }

    @Override
    public boolean isSlow() {
        return isSlow;
    }

    private long intervalNanos() {
        return TimeUnit.MILLISECONDS.toNanos(subject.specs.stream()
                .mapToLong(CheckSpec::intervalMillis)
                .min()
                .orElseThrow());
    }

    /** The subject's checks as they are in a record; empty if they have changed. */
    private List<Check> checksIn(Instance instance) {
        List<Check> checks = subject.ids.stream()
                .flatMap(id -> Stream.ofNullable(instance.findCheck(id)))
                .toList();
        return Subject.of(subject.share, instance, checks).equals(subject) ? checks : List.of();
    }

    @Override
    public CompletionStage<Long> run(RegisteredInstance registered) {
        Instance instance = registered.instance();
        long startedNanos = context.replica.nanoTime();
        hasVoted = false;
        return checksIn(instance).stream()
                .map(check -> probe(instance, check))
                .reduce(ActiveCheck::worse)
                .orElseThrow()
                .handleAsync(
                        (result, failure) -> failure == null
                                ? onResult(instance.key(), startedNanos, result)
                                : onNotProbed(instance.key(), Failures.unwrap(failure)),
                        context.worker::execute)
                .thenCompose(written -> written)
                .thenApplyAsync(any -> nextDelayNanos(), context.worker::execute);
    }

    /** A failed probe decides the common status even if another one was not sent. */
    private static CompletionStage<ProbeResult> worse(
            CompletionStage<ProbeResult> one, CompletionStage<ProbeResult> other) {
        return one.thenCombine(other, (a, b) -> b.status().compareTo(a.status()) > 0 ? b : a)
                .exceptionallyCompose(notProbed -> one.exceptionallyCompose(any -> other)
                        .thenCompose(sent -> sent.status() == CheckStatus.CRITICAL
                                ? completedFuture(sent)
                                : failedFuture(notProbed)));
    }

    /** Headers and bodies are read for each probe, so that they take no memory in between. */
    private CompletionStage<ProbeResult> probe(Instance instance, Check check) {
        if (!check.definition().confidential()) {
            return context.probe.probe(instance, check.definition());
        }
        return ServerReads.localShort(
                        context.replica,
                        store -> CheckSecrets.read(store, instance.key()).complete(check))
                .thenComposeAsync(spec -> context.probe.probe(instance, spec), context.worker::execute);
    }

    private CompletionStage<?> onResult(InstanceKey key, long startedNanos, ProbeResult result) {
        long now = context.replica.nanoTime();
        isSlow = now - startedNanos > SLOW_NANOS;
        context.statistics.onResult(result.status());
        RegisteredInstance registered = context.registry.peek(key);
        List<Check> checks = registered == null ? List.of() : checksIn(registered.instance());
        if (isCancelled || registered == null || checks.isEmpty()) {
            return completedFuture(false);
        }
        Check check = checks.get(0);
        CheckStatus decided = counter.count(check, result.status());
        CheckStatus status = decided == null ? check.status() : decided;
        if (status != CheckStatus.CRITICAL || result.status() != CheckStatus.CRITICAL) {
            criticalSinceNanos = null;
        } else if (criticalSinceNanos == null) {
            criticalSinceNanos = now;
        }
        // By the start of the probe: one that timed out while this process was paused must not be the last.
        boolean isOverdue = nanosUntilEviction(startedNanos) <= 0 && !key.isNode();
        boolean isNews = decided != null && isNews(check, decided, result, now);
        Supplier<CompletionStage<Boolean>> record = () -> {
            if (!isNews) {
                return completedFuture(false);
            }
            writtenNanos = now;
            String output = result.summary() + result.detail();
            UnaryOperator<Check> update = isUnreachable(status, result)
                    ? old -> old.asUnreachable(output)
                    : old -> old.withResult(status, output);
            return write(key, status, update, reason(check, result), MAX_WRITES);
        };
        if (subject.share.isOfLeader()) {
            return isOverdue && !isNews ? evictAlone(registered) : record.get();
        }
        ProbeReports.OfCheck reports = context.reports.read(registered.instance(), check.id());
        return result.status() == CheckStatus.CRITICAL
                ? onFailure(registered, reports, status, isOverdue, record)
                : onSuccess(registered, reports, decided != null, record);
    }

    private CompletionStage<?> onSuccess(
            RegisteredInstance registered,
            ProbeReports.OfCheck reports,
            boolean isDecided,
            Supplier<CompletionStage<Boolean>> record) {
        if (!isDecided) {
            return reports.clearVotes();
        }
        if (context.roster.owns(registered.instance())) {
            return record.get().thenCombine(reports.clear(), Boolean::logicalAnd);
        }
        boolean isCritical = checksIn(registered.instance()).get(0).status() == CheckStatus.CRITICAL;
        if (reports.hasOtherSubstitute() || (!isCritical && !reports.isSubstitute())) {
            abandonReports();
            return reports.clearVotes();
        }
        reportPrefix = reports.prefix;
        return reports.clearVotes()
                .thenCombine(reports.substitute(), (cleared, isSubstitute) -> isSubstitute)
                .thenComposeAsync(
                        isSubstitute -> isSubstitute ? record.get() : completedFuture(false), context.worker::execute);
    }

    private CompletionStage<?> onFailure(
            RegisteredInstance registered,
            ProbeReports.OfCheck reports,
            CheckStatus status,
            boolean isOverdue,
            Supplier<CompletionStage<Boolean>> record) {
        if (reports.hasOtherSubstitute()) {
            abandonReports();
            criticalSinceNanos = null;
            return completedFuture(false);
        }
        if (reports.isSubstitute()) {
            return record.get()
                    .thenComposeAsync(
                            any -> status == CheckStatus.CRITICAL ? reports.clear() : completedFuture(false),
                            context.worker::execute);
        }
        CompletionStage<Boolean> recorded =
                context.roster.owns(registered.instance()) ? record.get() : completedFuture(false);
        boolean votes = checksIn(registered.instance()).get(0).status() == CheckStatus.CRITICAL
                && (isOverdue || reports.hasVoteAfter(recoveredRevision));
        return votes ? recorded.thenCombine(vote(registered, reports), Boolean::logicalAnd) : recorded;
    }

    private CompletionStage<Boolean> vote(RegisteredInstance registered, ProbeReports.OfCheck reports) {
        reportPrefix = reports.prefix;
        hasVoted = true;
        return reports.vote(registered.revision());
    }

    /** Below feature level 2, no other member probes. */
    private CompletionStage<Boolean> evictAlone(RegisteredInstance registered) {
        FencingToken token = context.roster.tokenFor(subject.share, registered);
        return token == null || context.selfPreservation.holds(registered)
                ? completedFuture(false)
                : context.registry.evict(token, registered.instance().key(), "health check failed for too long");
    }

    /** Records the reason. The check keeps its status, unless it would stay critical forever. */
    private CompletionStage<?> onNotProbed(InstanceKey key, Throwable cause) {
        criticalSinceNanos = null;
        context.statistics.onSkipped();
        RegisteredInstance registered = context.registry.peek(key);
        List<Check> checks = registered == null ? List.of() : checksIn(registered.instance());
        if (isCancelled || registered == null || checks.isEmpty()) {
            return completedFuture(false);
        }
        Check check = checks.get(0);
        boolean isBlocked = cause instanceof NotProbedException known && known.isPermanent();
        ProbeReports.OfCheck reports = context.reports.read(registered.instance(), check.id());
        if (isBlocked && check.status() == CheckStatus.CRITICAL && reports.hasVoteAfter(recoveredRevision)) {
            return vote(registered, reports); // A member that never probes this target must not prevent its removal.
        }
        abandonReports();
        if (reports.hasOtherSubstitute() || !context.roster.owns(registered.instance())) {
            return completedFuture(false);
        }
        CheckStatus status = isBlocked
                        && check.status() == CheckStatus.CRITICAL
                        && !registered.instance().hasReportedStatusOf(check)
                ? CheckStatus.WARNING
                : check.status();
        String output = Check.NOT_PROBED + ProbeConnector.describe(cause);
        long now = context.replica.nanoTime();
        // Feature level 1 does not store the output, so it cannot show whether the reason was recorded.
        boolean isDue = explainedNanos == null
                || (!subject.share.isOfLeader() && (check.output().isEmpty() || now - explainedNanos > OUTPUT_NANOS));
        if (status == check.status() && (!isDue || output.equals(check.output()))) {
            return completedFuture(false);
        }
        if (explainedNanos == null && isBlocked) {
            LOG.warn("health check {}: service={} instance={}", output, key.service(), key.id());
        }
        explainedNanos = now;
        // A probe that was not sent says nothing about the instance.
        UnaryOperator<Check> update = old -> old.expired() && status == CheckStatus.CRITICAL
                ? old.asUnreachable(output)
                : old.withResult(status, output);
        return write(key, status, update, "health check " + output, MAX_WRITES);
    }

    private boolean isNews(Check check, CheckStatus status, ProbeResult result, long now) {
        if (subject.share.isOfLeader()) {
            return (status == CheckStatus.CRITICAL) != (check.status() == CheckStatus.CRITICAL);
        }
        return status != check.status()
                || isUnreachable(status, result) != check.expired()
                || check.output().isEmpty()
                || check.wasNotProbed()
                || (status != CheckStatus.PASSING
                        && !check.output().startsWith(result.summary())
                        && (writtenNanos == null || now - writtenNanos > OUTPUT_NANOS));
    }

    private boolean isUnreachable(CheckStatus status, ProbeResult result) {
        return status == CheckStatus.CRITICAL
                && result.reachability() == Reachability.UNKNOWN
                && context.replica.supports(Feature.SILENT_INSTANCES);
    }

    private CompletionStage<Boolean> write(
            InstanceKey key, CheckStatus status, UnaryOperator<Check> update, String reason, int tries) {
        RegisteredInstance registered = context.registry.peek(key);
        FencingToken token =
                registered == null || checksIn(registered.instance()).isEmpty()
                        ? null
                        : context.roster.tokenFor(subject.share, registered);
        if (registered == null || token == null || tries == 0 || !decidesStatus(registered.instance(), status)) {
            return completedFuture(false);
        }
        return context.registry
                .markSilent(
                        token,
                        key,
                        reason,
                        old -> old.withEachCheck(
                                check -> subject.ids.contains(check.id()) ? update.apply(check) : check))
                .thenCompose(written -> written != null
                        ? completedFuture(true)
                        : context.registry
                                .awaitRevision(context.replica.revision())
                                .thenComposeAsync(
                                        any -> write(key, status, update, reason, tries - 1), context.worker::execute));
    }

    /** Is asked again before each attempt to write, because the roles can have changed. */
    private boolean decidesStatus(Instance instance, CheckStatus status) {
        ProbeReports.OfCheck reports = context.reports.read(instance, subject.ids.get(0));
        return context.roster.owns(instance)
                ? status != CheckStatus.CRITICAL || !reports.hasOtherSubstitute()
                : reports.isSubstitute();
    }

    private static String reason(Check before, ProbeResult result) {
        String summary = result.summary();
        String cause = summary.length() > MAX_REASON_LENGTH ? summary.substring(0, MAX_REASON_LENGTH) + "..." : summary;
        return switch (result.status()) {
            case PASSING -> before.output().isEmpty() ? "health check passed" : "health check passed again";
            case WARNING -> "health check warned: " + cause;
            case CRITICAL -> "health check failed: " + cause;
        };
    }

    private long nanosUntilEviction(long now) {
        long millis = subject.specs.stream()
                .mapToLong(CheckSpec::deregisterAfterMillis)
                .max()
                .orElseThrow();
        return criticalSinceNanos == null || millis == 0
                ? Long.MAX_VALUE
                : TimeUnit.MILLISECONDS.toNanos(millis) - Math.max(0, now - criticalSinceNanos);
    }

    /** Each check has its own point in the interval, so that checks that were registered together spread out. */
    private long nextDelayNanos() {
        long now = context.replica.nanoTime();
        long untilProbe = intervalNanos() - Math.floorMod(now - (hash >> 2), intervalNanos());
        long untilEviction = hasVoted ? Long.MAX_VALUE : nanosUntilEviction(now);
        return untilEviction > 0 ? Math.min(untilProbe, untilEviction) : Math.min(untilProbe, SLOW_NANOS);
    }
}
