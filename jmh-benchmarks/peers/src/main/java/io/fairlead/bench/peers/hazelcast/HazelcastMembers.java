package io.fairlead.bench.peers.hazelcast;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.IAtomicReference;
import com.hazelcast.cp.lock.FencedLock;
import io.fairlead.bench.store.StoreMembers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The CP subsystem of Hazelcast's free edition, which keeps its log in memory. Version 5.3 has no CP map, so each key is
 * an atomic reference.
 */
public final class HazelcastMembers implements StoreMembers {
    private final List<Member> members = new ArrayList<>();

    /** Keeps the proxies, because getting one is a request to the cluster. */
    private record Member(
            HazelcastInstance instance, Map<String, IAtomicReference<byte[]>> values, Map<String, FencedLock> locks) {
        IAtomicReference<byte[]> value(String key) {
            return values.computeIfAbsent(key, instance.getCPSubsystem()::getAtomicReference);
        }

        FencedLock lock(String name) {
            return locks.computeIfAbsent(name, instance.getCPSubsystem()::getLock);
        }
    }

    @Override
    public void start(List<String> addresses, Path directory) throws InterruptedException {
        for (String address : addresses) {
            members.add(new Member(
                    Hazelcast.newHazelcastInstance(config(address, addresses)),
                    new ConcurrentHashMap<>(),
                    new ConcurrentHashMap<>()));
        }
        for (Member member : members) {
            if (!member.instance()
                    .getCPSubsystem()
                    .getCPSubsystemManagementService()
                    .awaitUntilDiscoveryCompleted(2, TimeUnit.MINUTES)) {
                throw new IllegalStateException("Hazelcast's CP members did not find each other");
            }
        }
    }

    /** Returns settings with which a member contacts only the other members. */
    private static Config config(String address, List<String> addresses) {
        Config config = new Config()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.wait.seconds.before.join", "0")
                .setProperty("hazelcast.logging.type", "none");
        config.getCPSubsystemConfig().setCPMemberCount(addresses.size());
        NetworkConfig network = config.getNetworkConfig();
        network.setPort(Integer.parseInt(address.substring(address.indexOf(':') + 1)))
                .setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        network.getJoin().getMulticastConfig().setEnabled(false);
        network.getJoin().getTcpIpConfig().setEnabled(true).setMembers(addresses);
        return config;
    }

    @Override
    public void put(int member, String key, byte[] value) {
        members.get(member).value(key).set(value);
    }

    @Override
    public byte[] get(int member, String key) {
        return Objects.requireNonNull(members.get(member).value(key).get());
    }

    @Override
    public long lockAndUnlock(int member, String name) {
        FencedLock lock = members.get(member).lock(name);
        long token = lock.lockAndGetFence();
        lock.unlock();
        return token;
    }

    @Override
    public void stop() {
        members.forEach(member -> member.instance().getLifecycleService().terminate());
    }
}
