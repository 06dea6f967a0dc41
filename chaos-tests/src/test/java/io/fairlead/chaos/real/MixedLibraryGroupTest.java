package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.server.embedded.process.FreePort;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests joining and leaving in a group that has a member of an earlier release, in a class loader of its own. */
@Tag("exhaustive")
class MixedLibraryGroupTest {
    @TempDir
    Path directory;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2}) // The releases without join and leave.
    void released_member_works_as_leader_follower_and_seed(int level) throws Exception {
        String oldAddress = freeAddress();
        Object old = startReleasedMember(Release.ofLevel(level), oldAddress);
        String newAddress = freeAddress();
        LibraryMember second = startMember(2, newAddress);
        LibraryMember third = startMember(3, "127.0.0.1:0");

        // The released leader adds members as before, and the new requests fail without an effect.
        assertThat(invoke(old, "increment")).isEqualTo(1L);
        assertRejectedBecauseOfRelease(second.group.join(oldAddress));
        invoke(old, "addVoter", 2L, newAddress);
        assertThat(second.increment()).isEqualTo(2);
        List.of(second.group.transferLeadership(2), third.group.join(newAddress), second.group.leave())
                .forEach(MixedLibraryGroupTest::assertRejectedBecauseOfRelease);
        assertThat(invoke(old, "voters")).isEqualTo(List.of(1L, 2L));

        // With a current leader, the released member is skipped as a seed and follows all changes.
        invoke(old, "transferLeadership", 2L);
        await(third.group.join(oldAddress, newAddress));
        assertThat(invoke(old, "increment")).isEqualTo(3L);
        assertThat(invoke(old, "voters")).isEqualTo(List.of(1L, 2L, 3L));
        await(third.group.transferLeadership(3));
        await(second.group.leave());

        // It can lead a member that has joined.
        await(third.group.transferLeadership(1));
        assertThat(third.increment()).isEqualTo(4);
        assertThat(invoke(old, "voters")).isEqualTo(List.of(1L, 3L));
    }

    private static void assertRejectedBecauseOfRelease(CompletionStage<?> request) {
        assertThatThrownBy(() -> await(request))
                .hasCauseInstanceOf(NotAcceptedException.class)
                .hasMessageContaining("release");
    }

    private LibraryMember startMember(long id, String address) {
        LibraryMember member = new LibraryMember(
                directory,
                id,
                address,
                false,
                RaftConfig.builder().allowsJoining(true).membershipTimeout(Duration.ofSeconds(10)));
        resources.push(member);
        return member;
    }

    private Object startReleasedMember(Release release, String address) throws Exception {
        List<URL> classPath = new ArrayList<>();
        try (Stream<Path> jars = Files.list(release.jarDirectoryOrSkipTest())) {
            for (Path jar : jars.filter(file -> file.getFileName().toString().startsWith("raft-"))
                    .toList()) {
                classPath.add(jar.toUri().toURL());
            }
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        resources.push(loader);
        Object member = loader.loadClass(LibraryMember.class.getName())
                .getConstructor(Path.class, long.class, String.class, boolean.class)
                .newInstance(directory, 1, address, true);
        resources.push((AutoCloseable) member);
        return member;
    }

    private static Object invoke(Object member, String method, Object... arguments) throws Exception {
        return member.getClass()
                .getMethod(method, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new))
                .invoke(member, arguments);
    }

    private static void await(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePort.next();
    }
}
