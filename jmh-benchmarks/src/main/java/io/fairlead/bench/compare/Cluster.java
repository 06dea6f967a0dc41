package io.fairlead.bench.compare;

import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A cluster of server processes on this machine. Closing it kills them and deletes their data. */
final class Cluster implements AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final long POLL_MILLIS = 20;

    private final Product product;
    private final Path directory;
    private final List<Member> members = new ArrayList<>();

    /** Starts the members and waits for a leader. */
    Cluster(Product product, Path directory, int size) throws IOException, InterruptedException {
        this.product = product;
        this.directory = directory;
        try {
            for (int i = 0; i < size; i++) {
                members.add(product.startMember(directory.resolve("m" + i), i, size));
            }
            awaitLeader();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Waits for a leader and returns it. */
    Member awaitLeader() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (System.nanoTime() < deadline) {
            for (Member member : members) {
                if (member.isRunning() && product.isLeader(member)) {
                    return member;
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IOException(product.name() + " has no leader; last log lines: " + lastLogLines());
    }

    /**
     * Waits until the member serves a linearizable read. It has then caught up, so killing another member leaves a
     * working quorum.
     */
    static void awaitCaughtUp(Member member) throws IOException, InterruptedException {
        URI health = URI.create("http://" + member.clientAddress().getHostString() + ":"
                + member.clientAddress().getPort() + "/health");
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest request =
                HttpRequest.newBuilder(health).timeout(Duration.ofSeconds(2)).build();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (System.nanoTime() < deadline) {
            try {
                if (http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200) {
                    return;
                }
            } catch (IOException e) {
                // The member is not listening yet.
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IOException("timed out waiting for a member to become healthy: " + health);
    }

    private String lastLogLines() throws IOException {
        StringBuilder output = new StringBuilder();
        for (Member member : members) {
            List<String> lines = Files.exists(member.logFile()) ? Files.readAllLines(member.logFile()) : List.of();
            output.append(System.lineSeparator())
                    .append(String.join(
                            System.lineSeparator(), lines.subList(Math.max(0, lines.size() - 5), lines.size())));
        }
        return output.toString();
    }

    List<Member> members() {
        return members;
    }

    List<Long> pids() {
        return members.stream().filter(Member::isRunning).map(Member::pid).toList();
    }

    List<InetSocketAddress> clientEndpoints() {
        return members.stream().map(Member::clientAddress).toList();
    }

    @Override
    public void close() throws IOException {
        members.forEach(Member::kill);
        ResultFiles.deleteRecursively(directory);
    }
}
