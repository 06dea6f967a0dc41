package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A bridge and a DNS server in a network namespace, with no route to anything else. */
final class ContainerNetwork {
    final Path directory;
    final List<Container> containers = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> addresses = new TreeMap<>();
    private final long bridge;
    private final Process dns;

    /** A network namespace on the bridge, and the process that keeps it open. */
    record Host(Process holder, String address) {}

    ContainerNetwork(Path directory) throws Exception {
        this.directory = directory;
        bridge = newNamespace().pid();
        Commands.run(
                enter() + "sh -ec",
                "ip link add hub address 02:00:00:00:00:01 up type bridge; ip addr add 10.0.0.1/24 dev hub");
        Files.writeString(
                directory.resolve("resolv.conf"), "nameserver 10.0.0.1\nsearch cluster.local\noptions ndots:5\n");
        Path log = directory.resolve("dns.log");
        dns = new ProcessBuilder(Commands.words(
                        enter() + "dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --address=/#/ -H",
                        Files.createFile(directory.resolve("names"))))
                .redirectError(log.toFile())
                .start();
        processes.add(dns);
        Commands.until("DNS starts", () -> Files.size(log) > 0);
    }

    /** The prefix of a command that runs in this network. */
    String enter() {
        return "nsenter -n -t " + bridge + " ";
    }

    /** Gives the name an address that has not been used before. */
    Host connect(String name) throws Exception {
        Process holder = newNamespace();
        String address = "10.0.0." + processes.size();
        Commands.run(
                enter() + "ip link add v" + processes.size() + " up master hub type veth peer name eth0 netns",
                holder.pid());
        Commands.run(
                "nsenter -n -t " + holder.pid() + " sh -ec",
                "ip link set eth0 up; ip addr add $0/24 dev eth0",
                address);
        addresses.put(name, address + " " + name + ".cluster.local");
        Files.write(directory.resolve("names"), addresses.values());
        Commands.run("sh -c", "kill -HUP " + dns.pid());
        return new Host(holder, address);
    }

    private Process newNamespace() throws IOException {
        Process holder =
                new ProcessBuilder("unshare", "--net", "sh", "-ec", "ip link set lo up; echo; exec cat").start();
        processes.add(holder);
        assertThat(holder.getInputStream().read()).isEqualTo('\n');
        return holder;
    }

    /** Ends all processes, and prints the containers' logs. */
    void close() throws Exception {
        containers.forEach(Container::kill);
        processes.forEach(Process::destroyForcibly);
        for (Container container : containers) {
            System.out.println("--- " + container.host.address() + "\n" + container.log());
        }
    }
}
