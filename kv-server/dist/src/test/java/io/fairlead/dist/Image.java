package io.fairlead.dist;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of the Dockerfile's instructions, built without a container engine. This machine stands in for the JDK image, and its C and C++ libraries for the base image.
 */
final class Image {
    static final Path DISTRIBUTION =
            Path.of("../target/fairlead-kv-server").toAbsolutePath().normalize();
    static final ObjectMapper JSON = new ObjectMapper();

    final Path root;
    final Map<String, String> environment = new TreeMap<>(Map.of("PATH", "/usr/local/bin:/usr/bin:/bin"));
    List<String> entrypoint = List.of();
    List<String> healthCheck = List.of();
    String user = "0:0";

    Image(Path directory) throws Exception {
        root = Files.createDirectory(directory.resolve("root"));
        Path stage = Files.createDirectory(directory.resolve("stage"));
        String libraries = "/usr/lib/" + Commands.run("uname -m").strip() + "-linux-gnu";
        Commands.run("bash -ec", """
        cd "$0" && mkdir proc dev etc
        cp -rL --parents /lib*/ld-linux-*64*.so.? /usr/lib/locale/C.utf8 "$1"/lib{c,m,dl,rt,pthread,stdc++,gcc_s,z}.so.? .
        """, root, libraries);
        String workdir = "/";
        for (String line : Files.readString(DISTRIBUTION.resolve("Dockerfile"))
                .replace("\\\n", "")
                .lines()
                .toList()) {
            String rest = line.substring(line.indexOf(' ') + 1);
            List<String> words = Commands.words(rest);
            switch (Commands.words(line).get(0)) {
                case "", "#", "ARG", "FROM", "VOLUME", "EXPOSE" -> {}
                case "WORKDIR" -> workdir = rest;
                case "COPY" -> {
                    if (rest.startsWith("--from=")) {
                        Commands.run("cp -al", stage + words.get(1) + ".", root + words.get(2));
                    } else {
                        Commands.run(
                                "bash -ec",
                                "cd \"$0\"; tar c --anchored -X .dockerignore * | tar x -C \"$1\"",
                                DISTRIBUTION.resolve(words.get(0)),
                                Files.createDirectories(Path.of(stage + words.get(1))));
                    }
                }
                case "RUN" -> runInStage(stage, libraries, workdir, rest);
                case "ENV" -> words.forEach(word -> environment.put(word.split("=", 2)[0], word.split("=", 2)[1]));
                case "USER" -> user = rest;
                case "ENTRYPOINT" -> entrypoint = strings(JSON.readTree(rest));
                case "HEALTHCHECK" -> healthCheck = strings(JSON.readTree(rest.substring(rest.indexOf('['))));
                default -> throw new AssertionError("unsupported instruction: " + line);
            }
        }
    }

    private static void runInStage(Path stage, String libraries, String workdir, String script) throws Exception {
        String jdk = System.getenv().getOrDefault("IMAGE_JDK", System.getProperty("java.home"));
        List<String> command = Commands.words("bwrap --unshare-net --unshare-pid --bind", stage, "/");
        command.addAll(Commands.words("--proc /proc --dev /dev --tmpfs /tmp --clearenv --setenv PATH /usr/bin:/bin"));
        for (String path : List.of("/bin", "/lib", "/lib64", "/etc", "/usr/bin", "/usr/share", libraries, jdk)) {
            command.addAll(List.of("--ro-bind-try", path, path));
        }
        command.addAll(List.of("--setenv", "JAVA_HOME", jdk, "--chdir", workdir, "sh", "-c", script));
        Commands.attempt(new ProcessBuilder(command)).successful();
    }

    static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
