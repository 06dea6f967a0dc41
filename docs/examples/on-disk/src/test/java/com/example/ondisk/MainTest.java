package com.example.ondisk;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the members as processes. The system property {@code mebibytes} sets the size of the state. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MainTest {
    private final Map<Integer, Process> members = new HashMap<>();

    @TempDir
    Path directory;

    @AfterEach
    void kill() throws InterruptedException {
        for (Process member : members.values()) {
            member.destroyForcibly().waitFor();
        }
    }

    @Test
    void new_member_installs_a_checkpoint_once_and_no_copy_stays() throws Exception {
        List<String> addresses = freeAddresses(2);
        String first = addresses.get(0);
        start(1, first);
        assertEquals("true", type(1, "put before 1"));
        assertEquals("filled", type(1, "fill " + Integer.getInteger("mebibytes", 200)));

        String second = addresses.get(1);
        start(2, second, first);
        assertEquals("true", type(2, "put after 2"));
        assertTrue(snapshotBytes(2) > 0, "the metadata of a received snapshot stays");
        await().atMost(Duration.ofSeconds(60))
                .ignoreException(UncheckedIOException.class) // A file was deleted during the listing.
                .until(() -> snapshotBytes(1) + snapshotBytes(2) < 10_000);
        assertFalse(Files.exists(directory.resolve("data/2/map.replaced")));

        members.get(2).destroyForcibly().waitFor();
        Path marker = Files.createFile(directory.resolve("data/2/map/marker"));
        start(2, second, first);
        await().atMost(Duration.ofSeconds(60)).until(() -> type(2, "get after"), "2"::equals);
        assertTrue(Files.exists(marker), "a restore would have replaced the directory");

        assertEquals("left", type(1, "leave"));
        assertEquals("1", type(2, "get before"));
    }

    private void start(int id, String... addresses) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                Integer.toString(id)));
        command.addAll(List.of(addresses));
        Process member = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        members.put(id, member);
        assertEquals("ready", member.inputReader().readLine());
    }

    private String type(int id, String line) throws IOException {
        members.get(id).outputWriter().append(line).append('\n').flush();
        return members.get(id).inputReader().readLine();
    }

    private long snapshotBytes(int id) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("data/" + id + "/raft/snapshot"))) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** The ports are below the ephemeral range, so that no other connection takes that of a stopped member. */
    private static List<String> freeAddresses(int count) {
        return IntStream.range(12_000, 13_000)
                .filter(MainTest::isFree)
                .limit(count)
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
