package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Store clients of this build and of feature level 4 share one lock, while the servers are upgraded from that level. */
@Tag("exhaustive")
class StoreUpgradeTest {
    private static final Duration HANG_GUARD = Duration.ofMinutes(2);

    @Test
    void old_and_new_clients_pass_a_lock_to_each_other(@TempDir Path directory) throws Exception {
        Path jars = Release.ofLevel(4).jarDirectoryOrSkipTest();
        Program current = Program.ofThisBuild().withOptions("--election-timeout=1500");
        URL[] path = {
            jars.resolve("fairlead-store-0.1.0-SNAPSHOT.jar").toUri().toURL(),
            Logger.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (Cluster cluster = new Cluster(
                        directory,
                        new ExperimentPlan(
                                3,
                                Program.ofBuild(jars).withOptions("--election-timeout=1500"),
                                current,
                                1,
                                1,
                                Duration.ZERO,
                                1));
                URLClassLoader release = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            cluster.startAll();
            cluster.awaitServing();
            List<String> endpoints =
                    cluster.members().stream().map(Member::clientUrl).toList();
            Object builder = release.loadClass(FairleadStore.class.getName())
                    .getMethod("connect", Collection.class)
                    .invoke(null, endpoints);
            call(builder, "leaseTtl", HANG_GUARD);
            call(builder, "requestTimeout", HANG_GUARD);
            try (AutoCloseable old = (AutoCloseable) call(builder, "open");
                    FairleadStore store = FairleadStore.connect(endpoints)
                            .leaseTtl(HANG_GUARD)
                            .requestTimeout(HANG_GUARD)
                            .open()) {
                FencedLock held = passBackAndForth(store.lock("a"), store, old);
                for (Member member : cluster.members()) {
                    member.stop();
                    member.setProgram(current);
                    member.start();
                    cluster.awaitServing();
                    held = passBackAndForth(held, store, old);
                }
                // A store in a namespace is ready only at the new feature level.
                try (FairleadStore upgraded =
                        FairleadStore.connect(endpoints).namespace("public").open()) {
                    upgraded.awaitReady(HANG_GUARD);
                }
                passBackAndForth(held, store, old).close();
            }
        }
    }

    private static FencedLock passBackAndForth(FencedLock held, FairleadStore store, Object old) throws Exception {
        CompletableFuture<?> ofOld = (CompletableFuture<?>) call(old, "lockAsync", "a");
        await().atMost(HANG_GUARD).until(() -> store.locks().get(0).waiters().size() == 1);
        CompletableFuture<FencedLock> next = store.lockAsync("a");
        await().atMost(HANG_GUARD).until(() -> store.locks().get(0).waiters().size() == 2);
        assertThat(ofOld).isNotDone();
        held.closeOrThrow();
        assertThat(ofOld).succeedsWithin(HANG_GUARD);
        assertThat(next).isNotDone();
        call(ofOld.join(), "close");
        assertThat(next).succeedsWithin(HANG_GUARD);
        assertThat((Long) call(ofOld.join(), "token"))
                .isStrictlyBetween(held.token(), next.join().token());
        return next.join();
    }

    private static Object call(Object target, String method, Object... arguments) throws Exception {
        return target.getClass()
                .getMethod(method, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new))
                .invoke(target, arguments);
    }
}
