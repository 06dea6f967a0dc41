package io.fairlead.cli.kvctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.UnknownFieldSet;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.bolt.BoltWriter;
import io.fairlead.kv.bolt.Layout;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.common.Json;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.Lifetime;
import io.fairlead.store.StoreMap;
import io.fairlead.store.Transaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvctl store} with real stores, and a token that has only the keys below {@code apps/}. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoreCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String ODD_NAME = "a/b%2F\n\u001b[2J配";

    private TestMember member;
    private AuthFixture auth;
    private String token;
    private String rootToken;
    private Path directory;
    private Path backup;
    private Path released;
    private long tokenAfterBackup;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        member = new TestMember();
        auth = AuthFixture.enableAuth(new HttpTester(member.port())).addUser("app");
        token = auth.createToken("app", "app");
        rootToken = auth.createToken("admin", "root");
        asRoot("role grant-permission app readwrite apps/ --prefix");
        released = directory.resolve("released");
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(Path.of("src/test/resources/store-7ed1d275.backup.gz")))) {
            Files.copy(in, released);
        }
        backup = directory.resolve("backup");
        try (FairleadStore store = FairleadStore.builder(directory.resolve("embedded"))
                .requestTimeout(TIMEOUT)
                .leaseTtl(TIMEOUT)
                .open()) {
            fill(store);
            FencedLock held = store.lock("billing");
            store.backup(backup);
            held.close();
            tokenAfterBackup = store.lock("billing").token();
        }
    }

    private static void fill(FairleadStore store) {
        StoreMap<String> map = store.map("a", Codec.STRING);
        map.withLifetime(Lifetime.of(Duration.ofHours(1))).put("expiring", "later");
        map.withLifetime(Lifetime.MEMBER).put("member", "skipped");
        for (int batch = 0; batch < 3; batch++) {
            Transaction transaction = store.transaction();
            for (int i = 0; i < 100; i++) {
                transaction.put(map, batch + "/" + i, "old");
            }
            transaction.commit();
        }
        map.put("0/0", "new");
        map.remove("0/1");
        for (int i = 0; i < 4; i++) {
            store.map(ODD_NAME, Codec.BYTES).put("large" + i, new byte[1 << 20]);
        }
        store.counter("balance").addAndGet(Long.MIN_VALUE);
    }

    @AfterAll
    void stop() throws IOException {
        member.close();
    }

    @Test
    void import_copies_the_current_data_and_keeps_tokens_increasing() throws IOException {
        assertThat(succeed("store import --key-prefix apps/copy", backup))
                .isEqualTo(
                        "Imported map entries: 304 (1 expiring), counters: 1. Skipped lock requests: 1, Lifetime.MEMBER entries: 1.\n");

        try (FairleadStore store = connect("apps/copy", "one")) {
            StoreMap<String> map = store.map("a", Codec.STRING);
            assertThat(map.get("0/0")).contains("new");
            assertThat(map.get("0/1")).isEmpty();
            assertThat(map.get("member")).isEmpty();
            assertThat(store.map(ODD_NAME, Codec.BYTES).get("large3").orElseThrow())
                    .hasSize(1 << 20);
            assertThat(store.counter("balance").get()).isEqualTo(Long.MIN_VALUE);
            assertThat(store.lock("billing").token()).isGreaterThan(tokenAfterBackup + 1_000_000_000);
        }
        assertThat(grantedSeconds("apps/copy/maps/a/expiring")).isBetween(3000L, 3600L);
        succeed("put apps/copy/maps/foreign x");
        succeed("put apps/copy/counters/foreign x");
        assertThat(succeed("store --key-prefix apps/copy list").lines())
                .containsExactly("map, a, 300", "map, a/b%2F\\n\\x1b[2J配, 4", "counter, balance, " + Long.MIN_VALUE);
        assertThat(json("store list --key-prefix apps/copy").at("/maps/1/name").asText())
                .isEqualTo(ODD_NAME);
    }

    @Test
    void released_backup_is_imported_and_outlives_the_importing_token() throws IOException {
        CommandRun run = run(auth.createToken("once", "app"), "store import --key-prefix apps/released", released);
        assertThat(run.exitCode()).as(run.err()).isZero();
        asRoot("token revoke once");

        try (FairleadStore store = connect("apps/released", "one")) {
            assertThat(store.map("owners", Codec.STRING).get("order-49")).contains("é 配置 49");
        }
        assertThat(succeed("store list --key-prefix apps/released").lines())
                .containsExactly("map, owners, 50", "map, tokens, 1", "counter, invoices, 42");
        assertThat(grantedSeconds("apps/released/maps/owners/expiring"))
                .isEqualTo(Duration.ofDays(90).toSeconds());
    }

    @Test
    void expiring_entry_keeps_its_remaining_time_instead_of_its_lifetime() throws IOException {
        Path file = directory.resolve("aged-backup");
        try (FairleadStore store = FairleadStore.builder(directory.resolve("aged"))
                .requestTimeout(TIMEOUT)
                .open()) {
            StoreMap<String> map = store.map("a", Codec.STRING);
            // This waits until the new store has the feature level of the lease clock.
            store.transaction().add(store.counter("c"), 1).commit();
            map.withLifetime(Lifetime.of(Duration.ofHours(1))).put("long", "");
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
                store.backup(file);
                return remainingSecondsIn(file) > 0;
            });
        }

        succeed("store import --key-prefix apps/aged", file);

        assertThat(grantedSeconds("apps/aged/maps/a/long"))
                .isEqualTo(remainingSecondsIn(file))
                .isLessThan(3600);
    }

    /** Returns the remaining time of a backup's only lease, or 0 if that is its whole lifetime. */
    private static long remainingSecondsIn(Path backup) throws IOException {
        List<Long> seconds = new ArrayList<>();
        try (BoltFile file = BoltFile.open(backup)) {
            file.visitBucket(
                    "lease",
                    (id, lease) -> seconds.addAll(
                            UnknownFieldSet.parseFrom(lease).getField(3).getVarintList()));
        }
        return seconds.isEmpty() ? 0 : seconds.get(0);
    }

    @Test
    void interrupted_import_can_be_repeated_only_with_the_same_file() {
        asRoot("put @sys/limits/prefix/apps/again/ keys=200");
        assertThat(fail("store import --key-prefix apps/again", backup)).contains("run the command again");
        CommandRun partial = run(token, "store list --key-prefix apps/again");
        assertThat(partial.out()).isEqualTo("map, a, 128\n");
        assertThat(partial.err()).contains("an import has not finished");
        asRoot("del @sys/limits/prefix/apps/again/");

        assertThat(fail("store import --key-prefix apps/again", released))
                .contains("\"apps/again/\" has an unfinished import of another file");
        assertThat(succeed("store import --key-prefix apps/again", backup)).contains("entries: 304");
        assertThat(fail("store import --key-prefix apps/again", backup)).contains("\"apps/again/\" already has data");
    }

    @Test
    void import_waits_for_a_rate_limit() {
        asRoot("put @sys/limits/prefix/apps/slow/ requests=4");

        assertThat(succeed("store import --key-prefix apps/slow", backup)).contains("entries: 304");
    }

    @Test
    void import_that_was_taken_over_writes_nothing_more() {
        String errors = failOnTerminal(
                "import [",
                () -> {
                    succeed("store import --key-prefix apps/race", released);
                    succeed("put apps/race/maps/owners/order-1 newer");
                },
                "store",
                "import",
                "--key-prefix=apps/race",
                released.toString());

        assertThat(errors).contains("another import has taken over");
        assertThat(succeed("get apps/race/maps/owners/order-1 --print-value-only"))
                .isEqualTo("newer\n");
    }

    @Test
    void invalid_imports_are_refused_before_any_write() throws IOException {
        Path snapshot = directory.resolve("snapshot");
        asRoot("snapshot save", snapshot);
        byte[] bytes = Files.readAllBytes(released);
        bytes[bytes.length / 2] ^= 1;
        String command = "store import --key-prefix apps/refused";

        assertThat(fail(command, snapshot)).contains(snapshot + " is the backup of a server");
        assertThat(fail(command, Files.write(directory.resolve("corrupt"), bytes)))
                .contains("corrupt or not a backup");
        assertThat(fail(command, directory)).contains("is not a file");
        assertThat(fail(command + " -w protobuf", released)).contains("unsupported output format");
        assertThat(fail("store import", released)).contains("permission denied");
        assertThat(fail("store import --key-prefix=", released)).contains("invalid --key-prefix");
        assertThat(succeed("get --prefix apps/refused")).isEmpty();
    }

    @Test
    void import_ignores_the_guard_of_a_lock_request_and_refuses_unknown_keys() throws Exception {
        String command = "store import --key-prefix apps/guard";

        assertThat(fail(command, backupWithKey("other"))).contains("it has the key \"other\"");
        assertThat(succeed(command, backupWithKey("g1f"))).contains("Imported map entries: 0");
    }

    private Path backupWithKey(String key) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writeKey(new BoltWriter(bytes, writeKey(BoltWriter.forMeasuring(), key)), key);
        bytes.write(MessageDigest.getInstance("SHA-256").digest(bytes.toByteArray()));
        return Files.write(directory.resolve(key), bytes.toByteArray());
    }

    private static Layout writeKey(BoltWriter out, String key) throws IOException {
        byte[] value =
                KeyValue.newBuilder().setKey(TestMember.utf8(key)).build().toByteArray();
        out.beginBucket("key");
        out.put(ByteBuffer.allocate(17).putLong(2).array(), value, value.length);
        out.endBucket();
        return out.finish();
    }

    @Test
    void unlock_notifies_the_holder_and_passes_the_lock_to_the_waiter() throws IOException {
        try (FairleadStore first = connect("apps/locks", "first");
                FairleadStore second = connect("apps/locks", "second")) {
            FencedLock held = first.lock("billing");
            FencedLock other = first.lock(ODD_NAME);
            CompletableFuture<FencedLock> waiting = second.lockAsync("billing");
            await().atMost(TIMEOUT)
                    .until(() ->
                            !first.lockInfo("billing").orElseThrow().waiters().isEmpty());
            String store = "store --key-prefix apps/locks ";

            assertThat(succeed(store + "locks"))
                    .hasLineCount(3)
                    .containsSubsequence("billing, holder, first, 20", "billing, waiter, second, 20");
            for (String format : List.of("simple", "table", "fields", "json")) {
                assertThat(succeed(store + "locks -w " + format))
                        .contains("%2F\\n")
                        .doesNotContain("\u001b");
            }
            String unlock = store + "unlock billing --yes --revision "
                    + json(store + "locks billing").at("/locks/0/holder/revision");
            assertThat(fail(store + "unlock billing")).contains("held by \"first\"", "--yes");
            assertThat(fail(store + "unlock bill --yes")).contains("is not held");
            assertThat(succeed(unlock)).startsWith("Released the lock \"billing\" of \"first\"");

            assertThat(held.lost()).succeedsWithin(TIMEOUT);
            assertThat(waiting).succeedsWithin(TIMEOUT);
            assertThat(fail(unlock)).contains("held by \"second\"", "nothing was changed");
            assertThat(other.isHeld()).isTrue();
        }
    }

    @Test
    void unlock_keeps_a_lock_that_was_acquired_again_during_the_prompt() {
        try (FairleadStore store = connect("apps/prompt", "one")) {
            FencedLock shown = store.lock("billing");

            String errors = failOnTerminal(
                    "Release it?",
                    () -> {
                        shown.close();
                        var unused = store.lock("billing");
                    },
                    "store",
                    "unlock",
                    "billing",
                    "--key-prefix=apps/prompt");

            assertThat(errors).contains("that holder no longer has the lock");
            assertThat(store.lockInfo("billing")).isPresent();
        }
    }

    /** Runs a command that must fail, confirms its prompt, and runs an action when it first displays a text. */
    private String failOnTerminal(String text, Runnable action, String... arguments) {
        ByteArrayOutputStream screen = new ByteArrayOutputStream() {
            private boolean hasRun;

            @Override
            public void flush() {
                if (!hasRun && toString(UTF_8).contains(text)) {
                    hasRun = true;
                    action.run();
                }
            }
        };
        PrintStream out = new PrintStream(screen, false, UTF_8);
        Terminal terminal = new Terminal(new ByteArrayInputStream("y\n".getBytes(UTF_8)), out, out, true, true, false);
        assertThat(Kvctl.run(terminal, CommandRun.withLongTimeouts(environment(token)), arguments))
                .isOne();
        return screen.toString(UTF_8);
    }

    private FairleadStore connect(String prefix, String instance) {
        return FairleadStore.connect("127.0.0.1:" + member.port())
                .token(token)
                .keyPrefix(prefix)
                .instanceName(instance)
                .requestTimeout(TIMEOUT)
                .leaseTtl(TIMEOUT)
                .open();
    }

    private long grantedSeconds(String key) throws IOException {
        long lease = json("get " + key).at("/kvs/0/lease").asLong();
        assertThat(lease).isNegative();
        return json("lease timetolive -- " + Long.toString(lease, 16))
                .path("granted-ttl")
                .asLong();
    }

    private JsonNode json(String command) throws IOException {
        return Json.MAPPER.readTree(succeed("-w json " + command));
    }

    private void asRoot(String command, Path... files) {
        CommandRun run = run(rootToken, command, files);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private String succeed(String command, Path... files) {
        CommandRun run = run(token, command, files);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private String fail(String command, Path... files) {
        CommandRun run = run(token, command, files);
        assertThat(run.exitCode()).as(run.out()).isNotZero();
        return run.err();
    }

    private CommandRun run(String credential, String command, Path... files) {
        return CommandRun.runKvctl(
                environment(credential),
                "",
                Stream.concat(
                                Stream.of(command.split(" ", -1)),
                                Stream.of(files).map(Path::toString))
                        .toArray(String[]::new));
    }

    private Map<String, String> environment(String credential) {
        return Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port(), "KVCTL_TOKEN", credential);
    }
}
