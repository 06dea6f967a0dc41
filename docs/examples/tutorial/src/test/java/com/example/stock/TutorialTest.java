package com.example.stock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the steps of docs/library/tutorial.md, with one process for each member. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TutorialTest {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String TLS = "-Dcertificates=certificates";
    private static final List<Integer> INITIAL = List.of(1, 2, 3);

    @TempDir
    Path directory;

    private final List<String> addresses = freeAddresses(4);
    private final Map<Integer, Member> members = new ConcurrentHashMap<>();

    private record Member(Process process, PrintStream in, BufferedReader out) {}

    /** The ports are below the ephemeral range, so that no other connection takes that of a stopped member. */
    private static List<String> freeAddresses(int count) {
        return IntStream.range(11_000, 12_000)
                .filter(TutorialTest::isFree)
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

    @AfterEach
    void kill_members() throws InterruptedException {
        for (int id : members.keySet()) {
            kill(id);
        }
    }

    @Test
    void stock_survives_a_crash_a_restart_with_tls_and_a_new_member() throws Exception {
        writeAndRead();
        restartFromSnapshot();
        enableTls();
        addFourthMember();
    }

    private void writeAndRead() throws Exception {
        for (int id : INITIAL) {
            start(id);
        }
        for (int id : INITIAL) {
            assertEquals("0", retry(id, "get apples"));
        }
        assertEquals("Result[accepted=true, quantity=5]", type(1, "change apples 5"));
        assertEquals("Result[accepted=false, quantity=5]", type(1, "change apples -8"));
        assertEquals("5", retry(2, "get apples"));
        assertStartsWith("usage: ", type(1, "change apples"));
        assertStartsWith("[", type(1, "explain"));
    }

    private void restartFromSnapshot() throws Exception {
        assertStartsWith("snapshot at index ", type(1, "snapshot"));
        assertEquals("Result[accepted=true, quantity=3]", type(1, "change apples -2"));
        kill(1);
        assertEquals("3", retry(2, "get apples"));
        assertEquals("Result[accepted=true, quantity=7]", type(2, "change pears 7"));

        start(1);
        assertEquals("3", retry(1, "get apples"));
        assertEquals("7", retry(1, "get pears"));
        assertLogged(1, "snapshot restored: index=");
    }

    private void enableTls() throws Exception {
        String script = Path.of("make-certificates.sh").toAbsolutePath().toString();
        Process openssl = new ProcessBuilder("sh", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes());
        assertEquals(0, openssl.waitFor(), output);

        kill_members();
        for (int id : INITIAL) {
            start(id, TLS);
        }
        for (int id : INITIAL) {
            assertEquals("3", retry(id, "get apples"));
            assertLogged(id, "tls=true");
        }
    }

    private void addFourthMember() throws Exception {
        start(4, TLS);
        assertEquals("leader=0 voters=[]", type(4, "status"));

        assertEquals("voters=[1, 2, 3, 4]", type(1, "add-member 4 " + addresses.get(3)));
        assertEquals("7", retry(4, "get pears"));
    }

    private void start(int id, String... jvmOptions) throws IOException {
        List<String> command = new ArrayList<>(List.of(JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of(jvmOptions));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of(Integer.toString(id), addresses.get(id - 1)));
        if (INITIAL.contains(id)) {
            command.addAll(addresses.subList(0, INITIAL.size()));
        }
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(log(id).toFile())
                .start();
        members.put(id, new Member(process, new PrintStream(process.getOutputStream(), true), process.inputReader()));
    }

    private void kill(int id) throws InterruptedException {
        members.remove(id).process().destroyForcibly().waitFor();
    }

    private String type(int id, String line) throws IOException {
        Member member = members.get(id);
        member.in().println(line);
        String result = member.out().readLine();
        if (result == null) {
            throw new AssertionError("member " + id + " has exited:\n" + Files.readString(log(id)));
        }
        return result;
    }

    /** Types a line that has no effect until it succeeds, which it does once there is a leader. */
    private String retry(int id, String line) throws Exception {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .until(() -> type(id, line), result -> !result.startsWith("failed: "));
    }

    private Path log(int id) {
        return directory.resolve("log-" + id);
    }

    private void assertLogged(int id, String text) throws IOException {
        String log = Files.readString(log(id));
        assertTrue(log.contains(text), log);
    }

    private static void assertStartsWith(String prefix, String actual) {
        assertTrue(actual.startsWith(prefix), actual);
    }
}
