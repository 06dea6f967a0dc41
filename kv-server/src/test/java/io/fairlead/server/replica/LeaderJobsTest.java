package io.fairlead.server.replica;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.TestMember;
import io.fairlead.server.replica.Replica.Freshness;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderJobsTest {
    private static final Duration INTERVAL = Duration.ofHours(1);

    private static TestMember member;

    private final List<Scheduled> timers = new ArrayList<>();
    private LeaderJobs jobs;

    private record Scheduled(Duration delay, Runnable task) {}

    @BeforeAll
    static void start() throws IOException {
        member = new TestMember();
        eventually(() -> assertThat(member.replica().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
    }

    @BeforeEach
    void createJobs() {
        jobs = new LeaderJobs(member.replica(), new InlineWorker(), Clock.systemUTC());
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private LeaderJobs.Job add(Function<JobRun, CompletionStage<?>> action) {
        timers.clear(); // The check for hangs.
        return jobs.every(INTERVAL, "sample", action);
    }

    /** Runs the job's only timer, and returns its delay. */
    private Duration fireTimer() {
        assertThat(timers).hasSize(1);
        Scheduled timer = timers.remove(0);
        timer.task.run();
        return timer.delay;
    }

    @Test
    void job_that_throws_is_retried_sooner_than_its_interval() {
        List<Boolean> areFirst = new ArrayList<>();
        add(run -> {
            areFirst.add(run.isFirstInTerm());
            if (areFirst.size() <= 2) {
                throw new AssertionError("a bug");
            }
            return completedFuture(true);
        });

        assertThat(List.of(fireTimer(), fireTimer())).containsExactly(INTERVAL, Duration.ofSeconds(10));
        assertThat(jobs.statuses().get(0).failures()).isEqualTo(2);
        assertThat(List.of(fireTimer(), fireTimer())).containsExactly(Duration.ofSeconds(10), INTERVAL);
        assertThat(jobs.statuses().get(0).failures()).isZero();
        assertThat(areFirst).containsExactly(true, true, true, false);
    }

    @Test
    void requests_during_a_run_cause_one_more_after_it() {
        List<CompletableFuture<Boolean>> runs = new ArrayList<>();
        LeaderJobs.Job job = add(run -> {
            runs.add(new CompletableFuture<>());
            return runs.get(runs.size() - 1);
        });

        job.runSoon();
        job.runSoon();
        job.runSoon();
        assertThat(runs).hasSize(1);

        runs.get(0).complete(true);
        assertThat(fireTimer()).isZero();
        runs.get(1).complete(true);
        assertThat(fireTimer()).isEqualTo(INTERVAL);
    }

    @Test
    void duplicate_name_is_rejected() {
        add(run -> completedFuture(true));

        assertThatThrownBy(() -> add(run -> completedFuture(true))).hasMessageContaining("sample");
    }

    private static JobRun runIn(AtomicLong term) {
        JobHealth health = new JobHealth("sample", term::get, () -> 0, Clock.systemUTC());
        return new JobRun(member.replica(), Runnable::run, health, health.onStart());
    }

    @Test
    void write_of_another_term_is_rejected() {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        write.getTxnBuilder().addSuccess(StoreOps.put("fenced", ByteString.EMPTY, 0));
        JobRun run = runIn(new AtomicLong(member.replica().term() + 1));

        assertThatThrownBy(() -> run.write(write).toCompletableFuture().join()).hasMessageContaining("leader changed");
        assertThat(member.readKeysWithPrefix("fenced").getKvsList()).isEmpty();
    }

    @Test
    void scan_survives_compactions_and_ends_with_the_term() {
        List.of("a", "b", "c", "d", "e").forEach(name -> member.put("scan/" + name, 0));
        AtomicLong term = new AtomicLong(1);
        List<String> seen = new CopyOnWriteArrayList<>();

        CompletionStage<?> scan = runIn(term).scan(StoreOps.prefix("scan/").setLimit(2), Freshness.LOCAL, page -> {
            page.forEach(entry -> seen.add(entry.getKey().toStringUtf8()));
            if (seen.size() == 4) {
                term.set(0);
            }
            return writeAndCompact();
        });

        assertThatThrownBy(() -> scan.toCompletableFuture().join()).hasMessageContaining("leader changed");
        assertThat(seen).containsExactly("scan/a", "scan/b", "scan/c", "scan/d");
    }

    private static CompletionStage<?> writeAndCompact() {
        Replica replica = member.replica();
        return StoreOps.transact(
                        replica,
                        Caller.SERVER,
                        TxnRequest.newBuilder().addSuccess(StoreOps.put("other", ByteString.EMPTY, 0)))
                .thenCompose(written -> replica.write(
                        Caller.SERVER,
                        KvCommand.Kind.COMPACTION,
                        CompactionRequest.newBuilder()
                                .setRevision(written.getHeader().getRevision())
                                .build()))
                .thenApply(RefusedException::throwIfError);
    }

    /** Runs tasks at once, and collects timers for the test to run. */
    private final class InlineWorker implements Worker {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            Scheduled timer = new Scheduled(Duration.ofNanos(delayNanos), task);
            timers.add(timer);
            return () -> timers.remove(timer);
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void close() {}
    }
}
