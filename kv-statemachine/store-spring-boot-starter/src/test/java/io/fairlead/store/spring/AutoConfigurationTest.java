package io.fairlead.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.raft.Metric;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.store.ClientBuilder;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.shedlock.entry.JobLock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

class AutoConfigurationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    /** In the properties, {@code ~} stands for the prefix. */
    private static ApplicationContextRunner application(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(FairleadStoreAutoConfiguration.class, SslAutoConfiguration.class))
                .withPropertyValues("fairlead.store.request-timeout=60s")
                .withPropertyValues(Stream.of(properties)
                        .map(property -> property.replaceFirst("^~", "fairlead.store."))
                        .toArray(String[]::new));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(assertion);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ~endpoints=                                   | set ~endpoints to connect to servers, ~directory
            CONNECT EMBED ~max-bytes=1GB                  | ~endpoints cannot be combined with ~directory, ~max-bytes
            EMBED ~token=a ~key-prefix=b                  | ~directory cannot be combined with ~token, ~key-prefix
            CONNECT ~token=a ~token-file=b                | ~token cannot be combined with ~token-file
            CONNECT ~tls.bundle=a ~tls.trusted-ca=b       | ~tls.bundle cannot be combined with ~tls.trusted-ca
            CONNECT ~tls.certificate=a                    | ~tls.certificate also needs ~tls.private-key, ~tls.trusted-ca
            EMBED ~tls.trusted-ca=a                       | ~tls.trusted-ca also needs ~tls.certificate
            EMBED ~peers=127.0.0.1:1                      | ~peers also needs ~address
            EMBED ~allow-joining=true                     | ~allow-joining also needs ~address
            EMBED ~address=127.0.0.1:1 ~peers=            | ~peers is empty
            EMBED ~join=127.0.0.1:1 ~restore-from=a       | ~join cannot be combined with ~restore-from
            EMBED ~lease-tll=5s                           | [~lease-tll] were left unbound
            EMBED ~lease-ttl=1500ms                       | invalid ~lease-ttl
            CONNECT ~lease-ttl=1500ms                     | invalid ~lease-ttl
            EMBED ~request-timeout=0                      | invalid ~request-timeout
            CONNECT ~request-timeout=0                    | invalid ~request-timeout
            EMBED ~election-timeout=1ms                   | invalid ~election-timeout
            EMBED ~history-retention=1ms                  | invalid ~history-retention
            EMBED ~max-bytes=1KB                          | invalid ~max-bytes
            EMBED ~address=127.0.0.1:1 ~listen-address=:: | invalid ~listen-address
            CONNECT ~tls.trusted-ca=missing               | invalid ~tls.trusted-ca
            CONNECT ~tls.bundle=missing                   | invalid ~tls.bundle
            CONNECT ~tls.bundle=a spring.ssl.bundle.pem.a.options.enabled-protocols=TLSv1.3 | without options
            """)
    void invalid_properties_are_named(String properties, String message) {
        Map<String, String> modes =
                Map.of("EMBED", "~directory=" + directory, "CONNECT", "~endpoints=127.0.0.1:" + FreePort.next());
        application(Stream.of(properties.split(" "))
                        .map(word -> modes.getOrDefault(word, word))
                        .toArray(String[]::new))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining(message.replace("~", "fairlead.store.")));
    }

    @Test
    void every_builder_setting_has_a_property() {
        assertThat(Stream.of(FairleadStoreProperties.class.getRecordComponents())
                        .map(RecordComponent::getName))
                .containsAll(Stream.of(FairleadStore.Builder.class, ClientBuilder.class)
                        .flatMap(builder -> Stream.of(builder.getMethods())
                                .filter(method -> method.getReturnType().equals(builder)))
                        .map(Method::getName)
                        .toList());
    }

    @Test
    void disabled_starter_has_no_store() {
        application("~enabled=false").run(context -> assertThat(context).doesNotHaveBean(FairleadStore.class));
    }

    @Test
    @Tag("extended")
    void store_needs_no_optional_library() {
        application("~directory=" + directory, "~token=")
                .withClassLoader(
                        new FilteredClassLoader("org.springframework.boot.actuate", "io.micrometer", "net.javacrumbs"))
                .run(context -> assertThat(context)
                        .hasSingleBean(FairleadStore.class)
                        .doesNotHaveBean(HealthIndicator.class)
                        .doesNotHaveBean(MeterBinder.class)
                        .doesNotHaveBean(LockProvider.class));
    }

    @Test
    void job_without_a_majority_fails() {
        application(
                        "~directory=" + directory,
                        "~address=127.0.0.1:" + FreePort.next(),
                        "~peers=127.0.0.1:" + FreePort.next(),
                        "~request-timeout=100ms")
                .run(context -> assertThatThrownBy(() -> context.getBean(LockProvider.class)
                                .lock(new LockConfiguration(Instant.now(), "a", TIMEOUT, Duration.ZERO)))
                        .isInstanceOf(LockException.class));
    }

    @Test
    void totals_are_counters() {
        application("~directory=" + directory).run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(registry);
            for (Metric metric : Metric.values()) {
                String name = "fairlead.store.raft." + metric.name('.')
                        + (metric.unit() == Metric.Unit.NANOSECONDS ? ".nanos" : "")
                        + (metric.kind() == Metric.Kind.DISTRIBUTION ? ".sum" : "");
                assertThat(registry.get(name).meter())
                        .isInstanceOf(metric.kind() == Metric.Kind.GAUGE ? Gauge.class : FunctionCounter.class);
            }
        });
    }

    @Test
    void health_and_metrics_follow_the_members() throws Exception {
        Certificates tls = Certificates.create(directory);
        List<String> peers =
                Stream.generate(() -> "127.0.0.1:" + FreePort.next()).limit(3).toList();
        Function<Integer, ApplicationContextRunner> member = index -> application(
                "~directory=" + directory.resolve("member" + index),
                "~address=" + peers.get(index),
                "~peers=" + String.join(",", peers),
                "~cluster-name=shop");
        ApplicationContextRunner withBundle = member.apply(0)
                .withPropertyValues(
                        "fairlead.store.tls.bundle=peers",
                        "spring.ssl.bundle.pem.peers.keystore.certificate=" + tls.certificate(),
                        "spring.ssl.bundle.pem.peers.keystore.private-key=" + tls.key(),
                        "spring.ssl.bundle.pem.peers.truststore.certificate=" + tls.ca());
        ApplicationContextRunner withFiles = member.apply(1)
                .withPropertyValues(
                        "fairlead.store.tls.certificate=" + tls.certificate(),
                        "fairlead.store.tls.private-key=" + tls.key(),
                        "fairlead.store.tls.trusted-ca=" + tls.ca());
        String dead = peers.get(2);

        withBundle.run(first -> withFiles.run(second -> {
            HealthIndicator indicator = first.getBean(HealthIndicator.class);
            MeterRegistry registry = new SimpleMeterRegistry();
            first.getBean(MeterBinder.class).bindTo(registry);
            Supplier<Gauge> reachable = () -> registry.get("fairlead.store.member.reachable")
                    .tag("member", dead)
                    .gauge();
            assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
            assertThat(indicator.health().getDetails()).containsKey("problem");

            try (FairleadStore third = FairleadStore.builder(directory.resolve("third"))
                    .address(dead)
                    .peers(peers)
                    .clusterName("shop")
                    .tls(tls.certificate(), tls.key(), tls.ca())
                    .open()) {
                third.awaitReady(TIMEOUT);
                second.getBean(FairleadStore.class).awaitReady(TIMEOUT);
                eventually(() -> assertThat(indicator.health().getDetails()).containsEntry("failureTolerance", 1));
                eventually(() -> assertThat(reachable.get().value()).isOne());
            }
            eventually(() -> {
                Health health = indicator.health();
                assertThat(health.getStatus()).isEqualTo(Status.UP);
                assertThat(health.getDetails()).containsEntry("failureTolerance", 0);
                assertThat(health.getDetails().get("members"))
                        .asString()
                        .containsPattern(dead + "[^}]*reachable=false");
                assertThat(reachable.get().value()).isZero();
            });

            first.getBean(FairleadStore.class).removeMember(dead);
            eventually(() -> assertThat(
                            registry.get("fairlead.store.member.lag.entries").gauges())
                    .extracting(gauge -> gauge.getId().getTag("member"))
                    .containsExactlyInAnyOrder(peers.get(0), peers.get(1)));
        }));
    }

    @Test
    void endpoint_releases_only_the_listed_holder() {
        application(
                        "~directory=" + directory,
                        "~instance-name=ann",
                        "~lease-ttl=1h",
                        "management.endpoints.web.exposure.include=fairleadlocks")
                .run(context -> {
                    FairleadStore store = context.getBean(FairleadStore.class);
                    LocksEndpoint endpoint = context.getBean(LocksEndpoint.class);
                    FencedLock held = store.lock("a");
                    LockConfiguration job =
                            new LockConfiguration(Instant.now(), "a", Duration.ofHours(1), Duration.ZERO);
                    assertThat(context.getBean(LockProvider.class).lock(job)).isPresent();
                    long lockRevision =
                            store.lockInfo("a").orElseThrow().holder().revision();
                    long jobRevision =
                            JobLock.mapOf(store).getEntry("a").orElseThrow().revision();

                    assertThat(endpoint.release("a", jobRevision + 1)).containsEntry("released", false);
                    assertThat(endpoint.list().get("jobs"))
                            .asString()
                            .contains("instance=ann", "revision=" + jobRevision);
                    assertThat(endpoint.release("a", jobRevision)).containsEntry("released", true);
                    assertThat(endpoint.list().get("locks"))
                            .asString()
                            .contains("instance=ann", "revision=" + lockRevision);
                    assertThat(endpoint.release("a", lockRevision)).containsEntry("released", true);
                    assertThat(held.lost()).succeedsWithin(TIMEOUT);
                    assertThat(endpoint.list().values()).allMatch(List::isEmpty);
                });
    }

    /** The scheduler is created first, so Spring by itself would destroy it after the store. */
    @Test
    void store_outlasts_a_scheduler_that_awaits_termination() {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setWaitForTasksToCompleteOnShutdown(true);
        scheduler.setAwaitTerminationMillis(TIMEOUT.toMillis());
        application("~directory=" + directory)
                .withBean(ThreadPoolTaskScheduler.class, () -> scheduler)
                .run(context -> {
                    FairleadStore store = context.getBean(FairleadStore.class);
                    CompletableFuture<Long> job = scheduler.submitCompletable(() -> {
                        await().atMost(TIMEOUT).until(scheduler.getScheduledExecutor()::isShutdown);
                        return store.counter("runs").incrementAndGet();
                    });
                    context.close();
                    assertThat(job).isCompletedWithValue(1L);
                    assertThat(store.stopped()).isCompleted();
                });
    }
}
