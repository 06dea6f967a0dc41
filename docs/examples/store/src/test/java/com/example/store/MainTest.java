package com.example.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs three members as processes, each together with different libraries. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MainTest {
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private List<String> addresses;

    @TempDir
    Path directory;

    @AfterEach
    void kill() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void map_watch_counter_lock_and_singleton_survive_a_kill() throws Exception {
        addresses = freeAddresses(3);
        List<Member> members = List.of(new Member(0), new Member(1), new Member(2));
        int scheduler = addresses.indexOf(members.get(0).take("watch: scheduler = "));
        Member killed = members.get(scheduler);
        Member second = members.get((scheduler + 1) % 3);
        Member third = members.get((scheduler + 2) % 3);

        assertEquals("true", killed.type("claim order-17 ann"));
        assertEquals("false", second.type("claim order-17 bob"));
        assertEquals("ann", third.take("watch: order-17 = "));
        assertEquals("1", killed.type("count invoices"));
        assertEquals("2", third.type("count invoices"));
        long firstToken = killed.awaitLock();
        assertEquals("busy", second.type("lock"));

        killed.process.destroyForcibly().waitFor();
        assertEquals("3", second.type("count invoices"));
        assertEquals("true", third.type("claim order-18 eve"));
        assertTrue(second.awaitLock() > firstToken);
        String successor;
        do {
            successor = third.take("watch: scheduler = ");
        } while (successor.equals(addresses.get(scheduler)));

        Member restarted = new Member(scheduler);
        assertEquals("eve", restarted.take("watch: order-18 = "));
        assertEquals("ann", restarted.type("get order-17"));
        assertEquals("4", restarted.type("count invoices"));

        String probes = restarted.take("probes: ");
        Matcher paths = Pattern.compile("httpGet: \\{ path: (/\\w+)").matcher(Files.readString(Path.of("kubernetes.yaml")));
        List<Integer> statuses = new ArrayList<>();
        while (paths.find()) {
            statuses.add(status(probes + paths.group(1)));
        }
        assertEquals(3, statuses.size());
        // An election can make a member unready at any time.
        assertTrue(List.of(200, 503).containsAll(statuses), statuses.toString());
        assertEquals(200, status(probes + "/live"));

        restarted.process.getOutputStream().close();
        assertEquals(0, restarted.process.waitFor());
    }

    private static int status(String url) throws IOException {
        return ((HttpURLConnection) URI.create(url).toURL().openConnection()).getResponseCode();
    }

    private static List<String> launchOptions(int index) {
        String main = Main.class.getName();
        String module = "--module=com.example.store/" + main;
        return switch (index) {
            case 0 -> List.of("--module-path", path(List.of(), Jars.dependenciesExcept()), module);
            case 1 -> {
                List<File> others = Jars.others("fairlead-rocksdb", "fairlead-embedded", "protobuf-java-4.32");
                yield List.of("--module-path", path(others, Jars.dependenciesExcept("rocksdbjni")), module);
            }
            default -> {
                List<File> others = Jars.others(
                        "raft-core",
                        "protobuf-java-3.25",
                        "netty-common-4.1",
                        "netty-buffer-4.1",
                        "netty-transport-4.1",
                        "slf4j-api-1.7",
                        "slf4j-simple-1.7");
                yield List.of("--class-path", path(others, Jars.dependenciesExcept("slf4j")), main);
            }
        };
    }

    private static String path(List<File> first, List<File> second) {
        return Stream.of(first, second, List.of(new File("target/classes")))
                .flatMap(List::stream)
                .map(File::getPath)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The ports are below the ephemeral range, so that no other connection takes that of a stopped member. */
    private static List<String> freeAddresses(int count) {
        return IntStream.range(13_000, 14_000)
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

    private final class Member {
        private final Process process;
        private final List<String> lines = new ArrayList<>();

        Member(int index) throws IOException {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx32m",
                    "-XX:TieredStopAtLevel=1"));
            command.addAll(launchOptions(index));
            command.addAll(List.of(
                    directory.resolve("member-" + index).toString(),
                    addresses.get(index),
                    String.join(",", addresses)));
            ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
            // Only the restarted member, because an earlier one could take a port that is meant for a peer.
            if (processes.size() == addresses.size()) {
                builder.environment().put("PROBE_ADDRESS", "127.0.0.1:0");
            }
            process = builder.start();
            processes.add(process);
        }

        String type(String command) throws IOException {
            process.outputWriter().append(command).append('\n').flush();
            return take("> ");
        }

        long awaitLock() throws IOException {
            String response;
            do {
                response = type("lock");
            } while (response.equals("busy"));
            return Long.parseLong(response.replace("token ", ""));
        }

        /** Waits for a line with the prefix, removes it, and returns its rest. Other lines stay for later calls. */
        String take(String prefix) throws IOException {
            for (int i = 0; ; i++) {
                if (i == lines.size()) {
                    lines.add(process.inputReader().readLine());
                    assertNotNull(lines.get(i), "the process has ended");
                }
                if (lines.get(i).startsWith(prefix)) {
                    return lines.remove(i).substring(prefix.length());
                }
            }
        }
    }
}
