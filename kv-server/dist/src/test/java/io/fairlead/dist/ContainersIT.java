package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Runs the image's contents as the Compose file and the Helm chart describe. */
@Tag("exhaustive")
class ContainersIT {
    private static final String DATA = "/var/lib/fairlead/data";
    private static final String SECURE = "tls.clients=tls,tls.peers=tls,auth.secret=root,backup.claim=backups";
    private static final String KVCTL = "kvctl --command-timeout 60s --dial-timeout 60s ";

    private static Image image;
    private Path directory;
    private ContainerNetwork network;

    @BeforeAll
    static void build(@TempDir Path directory) throws Exception {
        Commands.Result programs =
                Commands.attempt(new ProcessBuilder("bash", "-c", "hash bwrap dnsmasq ip helm etcdctl openssl curl"));
        assumeTrue(programs.status() == 0, programs.output());
        Commands.Result namespaces = Commands.attempt(
                new ProcessBuilder(
                        "unshare",
                        "--net",
                        "sh",
                        "-ec",
                        "ip link add type bridge; ip link add type veth; setpriv --reuid 65532 bwrap --unshare-pid --ro-bind / / --proc /proc true"));
        assumeTrue(namespaces.status() == 0, "cannot create namespaces: " + namespaces.output());
        Commands.run("chmod 755", directory);
        image = new Image(directory);
    }

    @BeforeEach
    void connect(@TempDir Path temporary) throws Exception {
        directory = temporary;
        Commands.run("chmod 755", directory);
        network = new ContainerNetwork(directory);
    }

    @AfterEach
    void close() throws Exception {
        network.close();
    }

    @Test
    void compose_cluster_is_recovered_and_restored_with_the_tools() throws Exception {
        JsonNode services = Image.JSON
                .valueToTree(new Yaml().load(Files.readString(Image.DISTRIBUTION.resolve("compose.yaml"))))
                .path("services");
        List<Container> members = new ArrayList<>();
        for (Map.Entry<String, JsonNode> service : services.properties()) {
            Container member = new Container(image, network, service.getKey());
            service.getValue()
                    .path("environment")
                    .forEachEntry((name, value) -> member.environment.put(name, value.asText()));
            String[] volume = service.getValue().at("/volumes/0").asText().split(":", 2);
            member.mount(directory.resolve(volume[0]), volume[1], false);
            member.mountEmpty(service.getValue().path("tmpfs").asText());
            member.start();
            members.add(member);
        }
        List<String> test = Image.strings(services.at("/n1/healthcheck/test"));
        List<String> check = test.subList(1, test.size());
        members.forEach(member -> member.awaitProbe(() -> member.prepare(check)));
        Container n1 = members.get(0);
        assertThat(n1.log()).doesNotContain("WARNING:", "VM warning", "[warning]");
        assertThat(n1.exec(KVCTL + "put greeting @hello")).isEqualTo("OK\n");
        Path backup = directory.resolve("backup.db");
        n1.execTo(KVCTL + "snapshot save -", backup);
        List<String> lost = n1.exec(KVCTL + "member list")
                .lines()
                .filter(line -> !line.contains("n1"))
                .map(line -> line.split(",", 2)[0])
                .toList();

        members.get(1).kill();
        members.get(2).kill();
        n1.stop();
        n1.exec("/usr/lib/fairlead/bin/raftlog verify " + DATA);
        n1.exec("force-new-cluster " + DATA + " --yes --lost " + String.join(",", lost));
        n1.start();
        n1.awaitProbe(() -> n1.prepare(check));
        assertThat(n1.exec(KVCTL + "get greeting")).isEqualTo("greeting\n@hello\n");
        n1.stop();

        Container restored = single();
        restored.execFrom("kvctl snapshot restore - --data-dir " + DATA + "2", backup)
                .successful();
        restored.command = Commands.words("etcd --advertise-client-urls http://single:2379 --data-dir " + DATA + "2");
        restored.start();
        restored.awaitProbe(() -> restored.prepare(check));
        assertThat(restored.exec(KVCTL + "get greeting")).contains("@hello");
        restored.execFrom("kv-backup copy - /tmp/in/a.db", backup).successful();
        assertThat(restored.execFrom("kv-backup copy - /tmp/in/b.db", directory.resolve("names"))
                        .status())
                .isOne();
        assertThat(restored.exec("kv-backup list /tmp/in")).endsWith("\n/tmp/in/a.db\n");
        restored.execTo("kv-backup copy /tmp/in/a.db -", directory.resolve("copy.db"));
        assertThat(directory.resolve("copy.db")).hasSameBinaryContentAs(backup);
        restored.environment.put("_JAVA_OPTIONS", "-Xlog:gc");
        assertThat(restored.execFrom(KVCTL + "snapshot save -", backup).output())
                .contains("would corrupt the backup");
    }

    @Test
    void health_check_passes_with_a_configuration_file() throws Exception {
        Container member = single();
        Path file = Files.createFile(directory.resolve("member.yaml"));
        member.mount(file, "/etc/member.yaml", true);
        member.environment.put("ETCD_CONFIG_FILE", "/etc/member.yaml");
        for (String setting :
                List.of("listen-metrics-urls: http://" + member.host.address() + ":2381", "log-level: info")) {
            Files.writeString(file, setting);
            member.start();
            member.awaitProbe(() -> member.prepare(image.healthCheck));
            member.stop();
        }
    }

    /** A container with an arbitrary user ID, and with JVM options that are meant for the member. */
    private Container single() throws Exception {
        Container container = new Container(image, network, "single");
        container.user = "12345:54321";
        container.environment.put("_JAVA_OPTIONS", "-XX:+UseG1GC -Xms128m");
        container.mountEmpty("/tmp");
        container.mountEmpty("/var/lib/fairlead");
        return container;
    }

    @Test
    void chart_keeps_its_data_through_an_update_lost_volumes_and_a_restore() throws Exception {
        ChartRelease release = install(SECURE);
        assertThat(etcdctl(release.pod(0), "put anonymous 1").output()).contains("permission denied");

        assertThat(release.apply(SECURE + ",podAnnotations.version=next")).isTrue();
        List<String> written = rollUnderLoad(release);
        replaceVolume(release, 0, written);

        release.pod(0).exec(KVCTL + "--user root:secret snapshot save /var/backups/fairlead/now.db");
        asRoot(release.pod(0), "put after-backup 1");
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            release.loseVolume(ordinal);
        }
        release.apply(SECURE + ",restore.claim=backups,restore.file=now.db");
        assertThat(asRoot(release.pod(1), "get after-backup")).isEmpty();
        asRoot(release.pod(1), "put key-after-restore 1");
        written.add("key-after-restore");
        replaceVolume(release, 0, written);
    }

    @Test
    void chart_is_restored_from_the_backup_volume_of_one_pod() throws Exception {
        String values = SECURE.replace("backup.claim=backups", "backup.size=1Gi");
        ChartRelease release = install(values + ",replicas=1");
        asRoot(release.pod(0), "put greeting hello");
        release.pod(0).exec(KVCTL + "--user root:secret snapshot save /var/backups/fairlead/now.db");
        release.loseVolume(0);

        release.applyWithoutWaiting(values + ",replicas=2,restore.file=/tmp/restore.db");
        release.awaitProbes("waiting to create or join", "startupProbe", "livenessProbe");
        assertThat(release.pod(0).exec("kv-backup list /var/backups/fairlead")).contains("now.db");
        Path backup = directory.resolve("backup.db");
        release.pod(0).execTo("kv-backup copy /var/backups/fairlead/now.db -", backup);
        for (Container pod : release.pods.values()) {
            pod.execFrom("kv-backup copy - /tmp/restore.db", backup).successful();
        }

        release.awaitReady();
        assertThat(asRoot(release.pod(1), "get greeting")).contains("hello");
    }

    @Test
    void chart_scales_without_restarting_pods() throws Exception {
        ChartRelease release = install(SECURE + ",replicas=1");
        asRoot(release.pod(0), "put greeting hello");
        for (int replicas : List.of(3, 5, 3)) {
            assertThat(release.apply(SECURE + ",replicas=" + replicas)).isFalse();
            Commands.until(
                    replicas + " voters",
                    () -> asRoot(release.pod(replicas - 1), "member list")
                            .matches("(.*, started, .*, false\n){" + replicas + "}"));
            assertThat(asRoot(release.pod(replicas - 1), "get greeting")).contains("hello");
        }
    }

    private ChartRelease install(String values) throws Exception {
        Commands.run("bash -ec", """
        cd "$0" && mkdir root tls && echo secret >root/password && cd tls
        new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
        $new -subj /CN=ca -keyout ../ca.key -out ca.crt
        $new -subj /CN=member -keyout tls.key -out tls.crt -CA ca.crt -CAkey ../ca.key -addext basicConstraints=CA:FALSE \\
          -addext 'subjectAltName=DNS:*.fairlead.default.svc,DNS:*.fairlead.default.svc.cluster.local,IP:127.0.0.1'
        chgrp 65532 * && chmod 440 *
        """, directory);
        ChartRelease release = new ChartRelease(image, network);
        release.apply(values);
        return release;
    }

    /** Replaces each pod with one at a new address while a client writes. Returns the acknowledged keys. */
    private List<String> rollUnderLoad(ChartRelease release) throws Exception {
        List<String> written = new CopyOnWriteArrayList<>();
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Integer> load = new FutureTask<>(() -> {
            int count = 0;
            while (!isDone.get()) {
                List<Container> pods = List.copyOf(release.pods.values());
                String key = "key-" + count++;
                if (etcdctl(pods.get(count % pods.size()), "--user root:secret put " + key + " 1")
                                .status()
                        == 0) {
                    written.add(key);
                }
            }
            return count;
        });
        new Thread(load, "load").start();
        try {
            for (int ordinal = 2; ordinal >= 0; ordinal--) {
                release.delete(ordinal);
                int before = written.size();
                Commands.until("writes succeed while a pod is down", () -> written.size() > before + 1);
                release.create(ordinal);
                release.awaitReady();
            }
        } finally {
            isDone.set(true);
        }
        System.out.println("writes: sent=" + load.get() + " acknowledged=" + written.size());
        return written;
    }

    private void replaceVolume(ChartRelease release, int ordinal, List<String> keys) throws Exception {
        release.loseVolume(ordinal);
        release.create(ordinal);
        release.awaitReady();
        assertThat(asRoot(release.pod(ordinal), "get --prefix --keys-only key-").lines())
                .containsAll(keys);
    }

    /** Waits until the request succeeds, because a leader election may follow any change of the pods. */
    private String asRoot(Container pod, String request) {
        return await().atMost(Duration.ofMinutes(2))
                .until(() -> etcdctl(pod, "--user root:secret " + request), result -> result.status() == 0)
                .output()
                .replaceAll("(?m)^\\{\"level\".*\n", "");
    }

    private Commands.Result etcdctl(Container pod, String request) throws Exception {
        return Commands.attempt(new ProcessBuilder(
                        Commands.words("nsenter -n -t " + pod.host.holder().pid()
                                + " etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.crt --cert tls.crt --key tls.key"
                                + " --dial-timeout 20s --command-timeout 20s " + request))
                .directory(directory.resolve("tls").toFile()));
    }
}
