package io.fairlead.chaos.real;

import static io.fairlead.chaos.real.Requests.ANONYMOUS;
import static io.fairlead.chaos.real.Requests.await;
import static io.fairlead.chaos.real.Requests.call;
import static io.fairlead.chaos.real.Requests.callForJson;
import static io.fairlead.chaos.real.Requests.readGauge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.chaos.real.ApiDataVerifier.Batch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Carries out the procedures in {@code docs/operations}, with the tools that they name. */
final class Operator {
    private static final int SIZE = 3;

    private record Backup(String file, List<Batch> batches) {}

    private final Installation cluster;
    private final ApiDataVerifier applications;
    private final BuildLauncher tested;
    private final SplittableRandom random;
    private final List<Backup> backups = new ArrayList<>();

    Operator(Installation cluster, ApiDataVerifier applications, BuildLauncher tested, long seed) {
        this.cluster = cluster;
        this.applications = applications;
        this.tested = tested;
        this.random = new SplittableRandom(seed).split();
    }

    /** Carries out a step, and checks the cluster. */
    void perform(Step step) throws Exception {
        switch (step) {
            case START, START_4C4A150 -> {
                bootstrap();
                applications.registerProbedService(randomRunningMember());
            }
            // Release 61e5d5b5 does not probe services on a member's host, so no probed service is registered.
            case START_61E5D5B5 -> bootstrap();
            case UPGRADE -> upgrade();
            case UPGRADE_DIVERGED, UPGRADE_WITH_ALARM -> upgradeDiverged(step == Step.UPGRADE_WITH_ALARM);
            case BACKUP -> tested.runTool(BuildLauncher.KV_BACKUP, "verify", backUp().file());
            case BACKUP_OF_WIPED_MEMBER -> backUpWipedMember();
            case STALLED_BACKUP -> StalledDownload.assertWritesContinue(randomRunningMember(), cluster.tls);
            case RESTORE -> restore(backUp());
            case RESTORE_OLDEST -> restore(backups.get(0));
            case RESTORE_REVISION -> restoreRevision();
            case RESTORE_ALL -> restoreAll(backUp());
            case RESTORE_EACH -> restoreEach(backUp());
            case RESTORE_WITH_MEMBER_MISSING -> restoreWithMemberMissing();
            case ADD -> growTo(cluster.members.size() + 1);
            case REMOVE -> removeMember();
            case REPLACE -> replaceMember();
            case LOSE_DISK -> loseDisk();
            case FORCE_WITH_TOOL, FORCE_WITH_FLAG -> forceNewCluster(step == Step.FORCE_WITH_TOOL);
        }
        cluster.start(cluster.members);
        for (Member member : cluster.members) {
            int supported = readGauge(member, "fairlead_supported_feature_level");
            await("feature level " + supported + " at " + member)
                    .until(() -> readGauge(member, "fairlead_cluster_feature_level") == supported);
        }
        writeAndVerify();
        assertThat(cluster.runningMembers()).isEqualTo(cluster.members);
    }

    private void writeAndVerify() throws Exception {
        applications.writeBatch(randomRunningMember());
        cluster.assertAgreement();
        applications.verify();
    }

    private Member randomRunningMember() {
        List<Member> running = cluster.runningMembers();
        return running.get(random.nextInt(running.size()));
    }

    private void bootstrap() throws Exception {
        createMissingMembers();
        cluster.start(cluster.members);
        ApiDataVerifier.enableAuthentication(randomRunningMember());
        for (Member member : cluster.members) {
            call(member, ANONYMOUS, "GET /readyz"); // After this linearizable read, the member accepts logins.
        }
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
            cluster.start(List.of(member));
            applications.verify();
        }
    }

    /**
     * Upgrades a cluster whose stores differ. Release 61e5d5b5 causes this by giving each separately restored member
     * its own token key.
     */
    private void upgradeDiverged(boolean hasAlarm) throws Exception {
        restoreEach(backUp());
        if (hasAlarm) {
            for (Member member : cluster.members) {
                cluster.launch(member, BuildLauncher.KV_SERVER, "--corrupt-check-time=3s");
            }
            Member member = randomRunningMember();
            await("the alarm").until(() -> Installation.alarms(member).contains("CORRUPT"));
        } else {
            cluster.start(cluster.members);
            applications.writeBatch(randomRunningMember());
        }
        cluster.build = tested;
        for (Member member : cluster.members) {
            member.stop();
            cluster.launch(member, BuildLauncher.KV_SERVER);
            call(member, ANONYMOUS, "GET /readyz?exclude=data_corruption");
        }
    }

    private Backup backUp() throws Exception {
        String file = cluster.directory.resolve(backups.size() + ".db").toString();
        Member member = randomRunningMember();
        String[] save = {"--user=root:root", "snapshot", "save", file};
        boolean withKvctl = random.nextInt(3) == 0;
        await("a backup").ignoreExceptionsMatching(Operator::isTemporary).untilAsserted(() -> {
            if (withKvctl) {
                kvctl(member, save);
            } else {
                etcdctl(member, save);
            }
        });
        Backup backup = new Backup(file, applications.acknowledgedBatches());
        backups.add(backup);
        return backup;
    }

    private void backUpWipedMember() throws Exception {
        growTo(SIZE);
        Member member = randomRunningMember();
        cluster.killAll();
        member.wipeData();
        cluster.launch(member, BuildLauncher.KV_SERVER);
        call(member, ANONYMOUS, "GET /version");
        Path file = cluster.directory.resolve("empty.db");
        assertThatIOException()
                .as("a backup of %s, which has no data", member)
                .isThrownBy(() -> etcdctl(member, "snapshot", "save", file.toString()))
                .withMessageContaining("cannot take a backup");
        assertThat(file).doesNotExist();
        assertThat(member.isRunning()).as("%s waits for its peers", member).isTrue();
    }

    private void restore(Backup backup, String... flags) throws Exception {
        wipeClusterForRestore(backup);
        runRestore(
                BuildLauncher.KV_BACKUP,
                concat(flags, "restore", backup.file(), restoreDirectory().toString()));
        moveRestoredDataToMembers();
    }

    private void restoreRevision() throws Exception {
        List<Batch> kept = applications.acknowledgedBatches();
        var revision = callForJson(randomRunningMember(), "POST /v3/kv/range {'key':'eA=='}")
                .requiredAt("/header/revision");
        applications.writeBatch(randomRunningMember());
        restore(new Backup(backUp().file(), kept), "--revision=" + revision.asText());
    }

    private void restoreAll(Backup backup) throws Exception {
        wipeClusterForRestore(backup);
        runRestore(BuildLauncher.KVCTL, "snapshot", "restore", backup.file(), "--all=" + restoreDirectory());
        moveRestoredDataToMembers();
    }

    private void restoreEach(Backup backup) throws Exception {
        wipeClusterForRestore(backup);
        cluster.clusterToken = "restore-" + backups.size();
        for (Member member : cluster.members) {
            runRestore(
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
        restore(backUp());
        cluster.start(cluster.membersExcept(missing));
        writeAndVerify();
    }

    private void wipeClusterForRestore(Backup backup) throws Exception {
        cluster.killAll();
        createMissingMembers();
        for (Member member : cluster.members) {
            member.wipeData();
            Files.createDirectories(cluster.directory.resolve(member.name()));
        }
        applications.rewindTo(backup.batches());
    }

    private void runRestore(String tool, String... arguments) throws Exception {
        String[] flags = {
            "--initial-cluster=" + cluster.initialCluster(), "--initial-cluster-token=" + cluster.clusterToken
        };
        cluster.build.runTool(tool, concat(flags, arguments));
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

    private void growTo(int size) throws Exception {
        while (cluster.members.size() < size) {
            Member added = cluster.newMember();
            changeMembers("add", added.name(), "--peer-urls=" + added.peerUrl());
            cluster.start(List.of(added));
        }
    }

    private void removeMember() throws Exception {
        growTo(SIZE);
        Member removed = randomRunningMember();
        cluster.members.remove(removed);
        changeMembers("remove", removed.name());
        await("the exit of " + removed).until(() -> !removed.isRunning());
    }

    private void replaceMember() throws Exception {
        Member failed = loseDisk();
        cluster.members.remove(failed);
        Member added = cluster.newMember();
        changeMembers("replace", failed.name(), added.name(), "--yes", "--peer-urls=" + added.peerUrl());
    }

    private Member loseDisk() throws Exception {
        growTo(SIZE);
        Member member = randomRunningMember();
        member.kill();
        member.wipeData();
        applications.writeBatch(randomRunningMember());
        return member;
    }

    /** Forces a new cluster from one survivor. No write may be lost, because the survivor has applied all of them. */
    private void forceNewCluster(boolean withTool) throws Exception {
        Member survivor = randomRunningMember();
        List<String> lost = new ArrayList<>();
        for (Member member : cluster.membersExcept(survivor)) {
            var id = callForJson(member, "POST /v3/maintenance/status {}").requiredAt("/header/member_id");
            lost.add(Long.toHexString(Long.parseUnsignedLong(id.asText())));
        }
        cluster.killAll();
        if (withTool) {
            tested.runTool(
                    BuildLauncher.FORCE_NEW_CLUSTER,
                    survivor.dataDirectory().toString(),
                    "--lost=" + String.join(",", lost),
                    "--yes");
        } else {
            cluster.launch(survivor, BuildLauncher.ETCD, "--force-new-cluster");
            call(survivor, ANONYMOUS, "GET /readyz");
            survivor.stop();
        }
        cluster.start(List.of(survivor)); // The survivor's usual flags still list the lost members.
        cluster.members.retainAll(List.of(survivor));
        writeAndVerify();
        growTo(SIZE);
    }

    /** Retries a {@code kvctl member} command until the cluster's member list is the expected one. */
    private void changeMembers(String... arguments) {
        Member member = randomRunningMember();
        await("member " + arguments[0])
                .ignoreExceptionsMatching(Operator::isTemporary)
                .untilAsserted(() -> {
                    if (!cluster.matchesMemberListOf(member)) {
                        kvctl(member, concat(arguments, "--user=root:root", "member"));
                    }
                });
    }

    /** Whether a tool failed because of an election, which a busy machine causes at any time. */
    private static boolean isTemporary(Throwable failure) {
        return failure instanceof IOException
                && failure.toString().matches("(?s).*(no leader|leader changed|timed out|unhealthy cluster).*");
    }

    private void kvctl(Member member, String... arguments) throws IOException, InterruptedException {
        tested.runTool(BuildLauncher.KVCTL, concat(connectionFlags(member), arguments));
    }

    /** Runs etcdctl, which unlike kvctl also sends its request to a member that has no leader. */
    private void etcdctl(Member member, String... arguments) throws IOException, InterruptedException {
        Shell.run(concat(connectionFlags(member), concat(arguments, "etcdctl")));
    }

    private String[] connectionFlags(Member member) {
        return new String[] {
            "--endpoints=" + member.clientUrl(),
            "--cacert=" + cluster.tls.certificate(),
            "--dial-timeout=30s",
            "--command-timeout=30s"
        };
    }

    private static String[] concat(String[] last, String... first) {
        return Stream.concat(Stream.of(first), Stream.of(last)).toArray(String[]::new);
    }
}
