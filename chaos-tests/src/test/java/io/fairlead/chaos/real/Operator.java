package io.fairlead.chaos.real;

import static io.fairlead.chaos.real.Requests.ANONYMOUS;
import static io.fairlead.chaos.real.Requests.await;
import static io.fairlead.chaos.real.Requests.readGauge;
import static io.fairlead.chaos.real.Requests.sendAndParseJson;
import static io.fairlead.chaos.real.Requests.sendUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.chaos.real.ApiDataVerifier.Batch;
import io.fairlead.chaos.real.ConcurrentWriters.Copy;
import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Carries out the procedures in {@code docs/operations}, with the tools that they name. */
final class Operator {
    private static final int SIZE = 3;

    private record Backup(String file, List<Batch> batches, Copy writes) {}

    private final Installation cluster;
    private final ApiDataVerifier verifier;
    private final ConcurrentWriters writers;
    private final BuildLauncher tested;
    private final SplittableRandom random;
    private final List<Backup> backups = new ArrayList<>();

    Operator(
            Installation cluster,
            ApiDataVerifier verifier,
            ConcurrentWriters writers,
            BuildLauncher tested,
            long seed) {
        this.cluster = cluster;
        this.verifier = verifier;
        this.writers = writers;
        this.tested = tested;
        this.random = new SplittableRandom(seed).split();
    }

    /** Carries out a step, and checks the cluster. */
    void performStepAndVerify(Step step) throws Exception {
        switch (step) {
            case START, START_LEVEL_1, START_LEVEL_3, START_LAST_RELEASE -> {
                bootstrap();
                verifier.registerProbedService(randomRunningMember());
            }
            // Release 61e5d5b5 does not probe services on a member's host, so no probed service is registered.
            case START_LEVEL_2 -> bootstrap();
            case UPGRADE -> upgrade();
            case UPGRADE_DIVERGED, UPGRADE_WITH_ALARM -> upgradeWithDivergedStores(step == Step.UPGRADE_WITH_ALARM);
            case BACKUP ->
                tested.runTool(BuildLauncher.KV_BACKUP, "verify", takeBackup().file());
            case BACKUP_OF_WIPED_MEMBER -> assertBackupOfWipedMemberFails();
            case STALLED_BACKUP -> StalledDownload.assertWritesContinue(randomRunningMember(), cluster.tls);
            case RESTORE -> restoreWithBackupTool(takeBackup());
            case RESTORE_OLDEST -> restoreWithBackupTool(backups.get(0));
            case RESTORE_REVISION -> restoreToEarlierRevision();
            case RESTORE_ALL -> restoreAllMembersAtOnce(takeBackup());
            case RESTORE_EACH -> restoreEachMemberSeparately(takeBackup());
            case RESTORE_WITH_MEMBER_MISSING -> restoreWithMemberMissing();
            case ADD -> growClusterTo(cluster.members.size() + 1);
            case REMOVE -> removeMember();
            case REPLACE -> replaceMember();
            case LOSE_DISK -> killAndWipeRandomMember();
            case FORCE_WITH_TOOL, FORCE_WITH_FLAG -> forceNewCluster(step == Step.FORCE_WITH_TOOL);
        }
        cluster.startAndAwaitReady(cluster.members);
        for (Member member : cluster.members) {
            int supported = readGauge(member, "fairlead_supported_feature_level");
            await("feature level " + supported + " at " + member)
                    .until(() -> readGauge(member, "fairlead_cluster_feature_level") == supported);
        }
        writeAndVerify();
        assertThat(cluster.runningMembers()).isEqualTo(cluster.members);
    }

    private void writeAndVerify() throws Exception {
        verifier.writeBatchThroughAllApis(randomRunningMember());
        writers.verifyAllMembers();
        writers.whilePaused(cluster::assertMembersHaveSameState);
        verifier.verifyAllMembers();
    }

    private Member randomRunningMember() {
        List<Member> running = cluster.runningMembers();
        return running.get(random.nextInt(running.size()));
    }

    private void bootstrap() throws Exception {
        createMissingMembers();
        cluster.startAndAwaitReady(cluster.members);
        ApiDataVerifier.enableAuthentication(randomRunningMember());
        for (Member member : cluster.members) {
            sendUntilSuccess(
                    member, ANONYMOUS, "GET /readyz"); // After this linearizable read, the member accepts logins.
        }
        writers.start();
    }

    private void createMissingMembers() {
        while (cluster.members.size() < SIZE) {
            cluster.newMember();
        }
    }

    private void upgrade() throws Exception {
        cluster.build = tested;
        for (Member member : cluster.members) {
            member.stop();
            cluster.startAndAwaitReady(List.of(member));
            verifier.verifyAllMembers();
            writers.verifyAllMembers();
        }
    }

    /**
     * Upgrades a cluster whose stores differ. Release 61e5d5b5 causes this by giving each separately restored member
     * its own token key.
     */
    private void upgradeWithDivergedStores(boolean hasAlarm) throws Exception {
        restoreEachMemberSeparately(takeBackup());
        if (hasAlarm) {
            for (Member member : cluster.members) {
                cluster.startWithoutWaiting(member, BuildLauncher.KV_SERVER, "--corrupt-check-time=3s");
            }
            Member member = randomRunningMember();
            await("the alarm").until(() -> Installation.fetchAlarms(member).contains("CORRUPT"));
        } else {
            cluster.startAndAwaitReady(cluster.members);
            verifier.writeBatchThroughAllApis(randomRunningMember());
        }
        cluster.build = tested;
        for (Member member : cluster.members) {
            member.stop();
            cluster.startWithoutWaiting(member, BuildLauncher.KV_SERVER);
            sendUntilSuccess(member, ANONYMOUS, "GET /readyz?exclude=data_corruption");
        }
    }

    private Backup takeBackup() throws Exception {
        String file = cluster.directory.resolve(backups.size() + ".db").toString();
        Member member = randomRunningMember();
        String[] save = {"--user=root:root", "snapshot", "save", file};
        boolean withKvctl = random.nextInt(3) == 0;
        Copy writes = writers.copyOf(
                member,
                () -> await("a backup")
                        .ignoreExceptionsMatching(Operator::isTransientFailure)
                        .untilAsserted(() -> {
                            if (withKvctl) {
                                runKvctl(member, save);
                            } else {
                                runEtcdctl(member, save);
                            }
                        }));
        Backup backup = new Backup(file, verifier.acknowledgedBatches(), writes);
        backups.add(backup);
        return backup;
    }

    private void assertBackupOfWipedMemberFails() throws Exception {
        growClusterTo(SIZE);
        Member member = randomRunningMember();
        cluster.killAll();
        member.wipeData();
        cluster.startWithoutWaiting(member, BuildLauncher.KV_SERVER);
        sendUntilSuccess(member, ANONYMOUS, "GET /version");
        Path file = cluster.directory.resolve("empty.db");
        assertThatIOException()
                .as("a backup of %s, which has no data", member)
                .isThrownBy(() -> runEtcdctl(member, "snapshot", "save", file.toString()))
                .withMessageContaining("cannot take a backup");
        assertThat(file).doesNotExist();
        assertThat(member.isRunning()).as("%s waits for its peers", member).isTrue();
    }

    private void restoreWithBackupTool(Backup backup, String... flags) throws Exception {
        wipeClusterForRestore(backup);
        runRestoreTool(
                BuildLauncher.KV_BACKUP,
                prependArguments(
                        flags, "restore", backup.file(), restoreDirectory().toString()));
        moveRestoredDataToMembers();
    }

    private void restoreToEarlierRevision() throws Exception {
        List<Batch> kept = verifier.acknowledgedBatches();
        Member member = randomRunningMember();
        AtomicReference<String> revision = new AtomicReference<>();
        Copy writes = writers.copyOf(
                member,
                () -> revision.set(sendAndParseJson(member, "POST /v3/kv/range {'key':'eA=='}")
                        .requiredAt("/header/revision")
                        .asText()));
        verifier.writeBatchThroughAllApis(randomRunningMember());
        restoreWithBackupTool(new Backup(takeBackup().file(), kept, writes), "--revision=" + revision.get());
    }

    private void restoreAllMembersAtOnce(Backup backup) throws Exception {
        wipeClusterForRestore(backup);
        runRestoreTool(BuildLauncher.KVCTL, "snapshot", "restore", backup.file(), "--all=" + restoreDirectory());
        moveRestoredDataToMembers();
    }

    private void restoreEachMemberSeparately(Backup backup) throws Exception {
        wipeClusterForRestore(backup);
        cluster.clusterToken = "restore-" + backups.size();
        for (Member member : cluster.members) {
            runRestoreTool(
                    BuildLauncher.KVCTL,
                    "snapshot",
                    "restore",
                    backup.file(),
                    "--name=" + member,
                    "--data-dir=" + member.dataDirectory());
        }
    }

    private void restoreWithMemberMissing() throws Exception {
        Member missing = randomRunningMember();
        restoreWithBackupTool(takeBackup());
        cluster.startAndAwaitReady(cluster.membersExcept(missing));
        writeAndVerify();
    }

    private void wipeClusterForRestore(Backup backup) throws Exception {
        cluster.killAll();
        createMissingMembers();
        for (Member member : cluster.members) {
            member.wipeData();
            Files.createDirectories(cluster.directory.resolve(member.name()));
        }
        verifier.resetExpectedBatches(backup.batches());
        writers.resetTo(backup.writes());
    }

    private void runRestoreTool(String tool, String... arguments) throws Exception {
        String[] flags = {
            "--initial-cluster=" + cluster.initialCluster(), "--initial-cluster-token=" + cluster.clusterToken
        };
        cluster.build.runTool(tool, prependArguments(flags, arguments));
    }

    private Path restoreDirectory() {
        return cluster.directory.resolve("restored");
    }

    private void moveRestoredDataToMembers() throws IOException {
        for (Member member : cluster.members) {
            Files.move(restoreDirectory().resolve(member.name()), member.dataDirectory());
        }
        Directories.delete(restoreDirectory());
    }

    private void growClusterTo(int size) throws Exception {
        while (cluster.members.size() < size) {
            Member added = cluster.newMember();
            runMemberCommandUntilApplied("add", added.name(), "--peer-urls=" + added.peerUrl());
            cluster.startAndAwaitReady(List.of(added));
        }
    }

    private void removeMember() throws Exception {
        growClusterTo(SIZE);
        Member removed = randomRunningMember();
        cluster.members.remove(removed);
        runMemberCommandUntilApplied("remove", removed.name());
        await("the exit of " + removed).until(() -> !removed.isRunning());
    }

    private void replaceMember() throws Exception {
        Member failed = killAndWipeRandomMember();
        cluster.members.remove(failed);
        Member added = cluster.newMember();
        runMemberCommandUntilApplied("replace", failed.name(), added.name(), "--yes", "--peer-urls=" + added.peerUrl());
    }

    private Member killAndWipeRandomMember() throws Exception {
        growClusterTo(SIZE);
        Member member = randomRunningMember();
        member.kill();
        member.wipeData();
        verifier.writeBatchThroughAllApis(randomRunningMember());
        return member;
    }

    /** Forces a new cluster from one survivor. Only writes that it had not received may be lost. */
    private void forceNewCluster(boolean withTool) throws Exception {
        Member survivor = randomRunningMember();
        List<String> lost = new ArrayList<>();
        Copy writes = writers.copyOf(survivor, () -> {
            for (Member member : cluster.membersExcept(survivor)) {
                var id = sendAndParseJson(member, "POST /v3/maintenance/status {}")
                        .requiredAt("/header/member_id");
                lost.add(Long.toHexString(Long.parseUnsignedLong(id.asText())));
            }
            cluster.killAll();
        });
        writers.resetTo(writes);
        if (withTool) {
            tested.runTool(
                    BuildLauncher.FORCE_NEW_CLUSTER,
                    survivor.dataDirectory().toString(),
                    "--lost=" + String.join(",", lost),
                    "--yes");
        } else {
            cluster.startWithoutWaiting(survivor, BuildLauncher.ETCD, "--force-new-cluster");
            sendUntilSuccess(survivor, ANONYMOUS, "GET /readyz");
            survivor.stop();
        }
        cluster.startAndAwaitReady(List.of(survivor)); // The survivor's usual flags still list the lost members.
        cluster.members.retainAll(List.of(survivor));
        writeAndVerify();
        growClusterTo(SIZE);
    }

    /** Retries a {@code kvctl member} command until the cluster's member list is the expected one. */
    private void runMemberCommandUntilApplied(String... arguments) {
        Member member = randomRunningMember();
        await("member " + arguments[0])
                .ignoreExceptionsMatching(Operator::isTransientFailure)
                .untilAsserted(() -> {
                    if (!cluster.reportsExpectedMemberList(member)) {
                        runKvctl(member, prependArguments(arguments, "--user=root:root", "member"));
                    }
                });
    }

    /** Whether a tool failed because of an election, which a busy machine causes at any time. */
    private static boolean isTransientFailure(Throwable failure) {
        return failure instanceof IOException
                && failure.toString().matches("(?s).*(no leader|leader changed|timed out|unhealthy cluster).*");
    }

    private void runKvctl(Member member, String... arguments) throws IOException, InterruptedException {
        tested.runTool(BuildLauncher.KVCTL, prependArguments(connectionFlags(member), arguments));
    }

    /** Runs etcdctl, which unlike kvctl also sends its request to a member that has no leader. */
    private void runEtcdctl(Member member, String... arguments) throws IOException, InterruptedException {
        Shell.run(prependArguments(connectionFlags(member), prependArguments(arguments, "etcdctl")));
    }

    private String[] connectionFlags(Member member) {
        return new String[] {
            "--endpoints=" + member.clientUrl(),
            "--cacert=" + cluster.tls.certificate(),
            "--dial-timeout=30s",
            "--command-timeout=30s"
        };
    }

    private static String[] prependArguments(String[] last, String... first) {
        return Stream.concat(Stream.of(first), Stream.of(last)).toArray(String[]::new);
    }
}
