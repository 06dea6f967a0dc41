package io.fairlead.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Every instance triggers the job several times per period, so only the lock limits it. A lock that is left over by a
 * failover or a shutdown would stop the job for an hour.
 */
@Tag("exhaustive")
class ScalingTest {
    private static final long PERIOD_MILLIS = 250;

    /** When the scheduler began the current attempt. The lock is granted between then and the start of the job. */
    private static final ThreadLocal<Long> TRIGGERED_MILLIS = ThreadLocal.withInitial(() -> Long.MAX_VALUE / 2);

    private static final List<Run> RUNS = new CopyOnWriteArrayList<>();

    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
    private int started;

    private record Run(String instance, long triggeredMillis, long startMillis, long endMillis, boolean storeWasOpen) {}

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "1h")
    @Import(Job.class)
    static class Application {
        @Bean
        TaskDecorator triggerRecorder() {
            return task -> () -> {
                TRIGGERED_MILLIS.set(System.currentTimeMillis());
                task.run();
            };
        }
    }

    static class Job {
        private final FairleadStore store;
        private final String instance;

        Job(FairleadStore store, Environment environment) {
            this.store = store;
            this.instance = environment.getRequiredProperty("fairlead.store.instance-name");
        }

        @Scheduled(fixedDelay = PERIOD_MILLIS / 4)
        @SchedulerLock(name = "job", lockAtLeastFor = PERIOD_MILLIS + "ms")
        public void run() throws InterruptedException {
            long start = System.currentTimeMillis();
            // The work: a short run could be repeated in its period, and a long one could overlap the next.
            Thread.sleep(RUNS.size() % 2 == 0 ? 0 : PERIOD_MILLIS * 3 / 2);
            RUNS.add(new Run(
                    instance,
                    TRIGGERED_MILLIS.get(),
                    start,
                    System.currentTimeMillis(),
                    store.status().state() != StoreStatus.State.STOPPED));
        }
    }

    @Test
    void job_runs_once_per_period_while_instances_scale_and_servers_restart(@TempDir Path directory) throws Exception {
        try (SecureServers servers = new SecureServers(directory)) {
            List<String> properties = servers.start();
            try {
                scaleTo(2, properties);
                int[][] sizes = {{6, 10}, {10, 7}, {3, 1}};
                for (int server = 0; server < SecureServers.COUNT; server++) {
                    servers.stop(server);
                    scaleTo(sizes[server][0], properties);
                    servers.restart(server);
                    scaleTo(sizes[server][1], properties);
                }
            } finally {
                instances.forEach(ConfigurableApplicationContext::close);
            }
        }

        assertThat(RUNS).allMatch(Run::storeWasOpen);
        assertThat(RUNS.stream().map(Run::instance).distinct()).hasSizeGreaterThan(1);
        for (int i = 1; i < RUNS.size(); i++) {
            Run previous = RUNS.get(i - 1);
            assertThat(RUNS.get(i).startMillis())
                    .as("%s after %s", RUNS.get(i), previous)
                    .isGreaterThanOrEqualTo(previous.endMillis())
                    .isGreaterThanOrEqualTo(previous.triggeredMillis() + PERIOD_MILLIS);
        }
    }

    /** Starts instances or stops the oldest, and waits until the job has run twice more. */
    private void scaleTo(int count, List<String> properties) {
        while (instances.size() < count) {
            instances.add(new SpringApplicationBuilder(Application.class)
                    .properties(properties.toArray(String[]::new))
                    .properties(
                            "fairlead.store.request-timeout=60s", "fairlead.store.instance-name=instance-" + started++)
                    .run());
        }
        while (instances.size() > count) {
            instances.remove(0).close();
        }
        int before = RUNS.size();
        await().atMost(Duration.ofMinutes(2)).until(() -> RUNS.size() >= before + 2);
    }
}
