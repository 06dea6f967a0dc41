package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.yaml.snakeyaml.Yaml;

/** Runs the rendered chart as the StatefulSet controller and the kubelet would. Each volume is a directory with its name. */
final class ChartRelease {
    /** The pods that are not terminating, by ordinal. */
    final Map<Integer, Container> pods = new ConcurrentSkipListMap<>();

    private final Image image;
    private final ContainerNetwork network;
    private JsonNode statefulSet = Image.JSON.missingNode();

    ChartRelease(Image image, ContainerNetwork network) {
        this.image = image;
        this.network = network;
    }

    /** Installs or upgrades, and waits for all pods. Returns whether the pod template changed, which needs a rolling update. */
    boolean apply(String values) throws Exception {
        boolean hasChanged = applyWithoutWaiting(values);
        awaitReady();
        return hasChanged;
    }

    boolean applyWithoutWaiting(String values) throws Exception {
        JsonNode before = statefulSet.path("template");
        // Before Kubernetes 1.30, the preStop hook runs in the image.
        String rendered = Commands.run(
                "helm template fairlead --namespace default --kube-version 1.29.0 --set",
                values,
                Image.DISTRIBUTION.resolve("kubernetes/fairlead"));
        for (Object document : new Yaml().loadAll(rendered)) {
            JsonNode manifest = Image.JSON.valueToTree(document);
            if (manifest.path("kind").asText().equals("StatefulSet")) {
                statefulSet = manifest.path("spec");
            }
            for (Map.Entry<String, JsonNode> entry : manifest.path("data").properties()) {
                Path volume = Files.createDirectories(
                        network.directory.resolve(manifest.at("/metadata/name").asText()));
                Commands.run(
                        "mv",
                        Files.writeString(
                                volume.resolve(".new"), entry.getValue().asText()),
                        volume.resolve(entry.getKey()));
            }
        }
        int replicas = statefulSet.path("replicas").asInt();
        while (pods.size() < replicas) {
            create(pods.size());
        }
        while (pods.size() > replicas) {
            delete(pods.size() - 1);
        }
        return !before.equals(statefulSet.path("template"));
    }

    Container pod(int ordinal) {
        return Objects.requireNonNull(pods.get(ordinal));
    }

    void create(int ordinal) throws Exception {
        String name = "fairlead-" + ordinal;
        JsonNode spec = statefulSet.at("/template/spec");
        Container pod = new Container(
                image, network, name + "." + statefulSet.path("serviceName").asText() + ".default.svc");
        pod.groups = spec.at("/securityContext/fsGroup").asText();
        for (String field : List.of("initContainers", "args", "envFrom", "runAsUser", "subPath")) {
            assertThat(spec.findValues(field))
                    .as("this test does not support " + field)
                    .isEmpty();
        }
        if (container().has("command")) {
            pod.command = Image.strings(container().path("command"));
        }
        Map<String, String> fields = Map.of("metadata.name", name, "metadata.namespace", "default");
        for (JsonNode variable : container().path("env")) {
            String value = variable.has("value")
                    ? variable.path("value").asText()
                    : Objects.requireNonNull(fields.get(
                            variable.at("/valueFrom/fieldRef/fieldPath").asText()));
            for (Map.Entry<String, String> earlier : pod.environment.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            pod.environment.put(variable.path("name").asText(), value);
        }
        for (JsonNode mount : container().path("volumeMounts")) {
            JsonNode volume = spec.path("volumes")
                    .valueStream()
                    .filter(each -> each.path("name").equals(mount.path("name")))
                    .findAny()
                    .orElse(Image.JSON.missingNode());
            String source = volume.isMissingNode()
                    ? mount.path("name").asText() + "-" + name
                    : volume.at("/secret/secretName").asText()
                            + volume.at("/configMap/name").asText()
                            + volume.at("/persistentVolumeClaim/claimName").asText();
            if (volume.has("emptyDir")) {
                pod.mountEmpty(mount.path("mountPath").asText());
            } else {
                pod.mount(
                        network.directory.resolve(source),
                        mount.path("mountPath").asText(),
                        mount.path("readOnly").asBoolean());
            }
        }
        pod.start();
        pods.put(ordinal, pod);
    }

    void delete(int ordinal) throws Exception {
        Container pod = Objects.requireNonNull(pods.remove(ordinal));
        Commands.attempt(pod.prepare(Image.strings(container().requiredAt("/lifecycle/preStop/exec/command"))))
                .successful();
        pod.stop();
        pod.kill();
    }

    void loseVolume(int ordinal) throws Exception {
        Objects.requireNonNull(pods.remove(ordinal)).kill();
        Commands.run("rm -r", network.directory.resolve("data-fairlead-" + ordinal));
    }

    void awaitReady() {
        awaitProbes("ready to serve", "startupProbe", "livenessProbe", "readinessProbe");
    }

    void awaitProbes(String logText, String... probes) {
        for (String probe : probes) {
            JsonNode request = container().path(probe).required("httpGet");
            JsonNode port = container()
                    .path("ports")
                    .valueStream()
                    .filter(each -> each.path("name").equals(request.path("port")))
                    .findAny()
                    .orElseThrow()
                    .path("containerPort");
            for (Container pod : pods.values()) {
                String url = "http://" + pod.host.address() + ":" + port
                        + request.path("path").asText();
                pod.awaitProbe(
                        logText,
                        () -> new ProcessBuilder(Commands.words(network.enter() + "curl -fs -m 5 --noproxy *", url)));
            }
        }
    }

    private JsonNode container() {
        return statefulSet.at("/template/spec/containers/0");
    }
}
