package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.Workload;
import io.fairlead.chaos.real.store.StoreCounterWorkload;
import io.fairlead.chaos.real.store.StoreLockWorkload;
import io.fairlead.chaos.real.store.StoreMapWorkload;
import io.fairlead.chaos.real.store.StoreWatchWorkload;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** The workloads that {@code --workload} can select. */
public enum Workloads {
    /** Single keys, read and written through jetcd. */
    REGISTER(RegisterWorkload::new),
    /** Transactions that append to lists, through jetcd. */
    APPEND(AppendWorkload::new),
    /** Adds keys under a prefix and lists them through the JSON gateway. */
    SET(SetWorkload::new),
    /** Transfers money between accounts through jetcd. */
    BANK(BankWorkload::new),
    /** Acquires locks and writes the protected keys through jetcd. */
    LOCK(LockWorkload::new),
    /** Campaigns in elections and proclaims values through jetcd. */
    ELECTION(ElectionWorkload::new),
    /** Writes keys through jetcd and watches them through the JSON gateway. */
    WATCH(WatchWorkload::new),
    /** Grants, renews and revokes leases through the JSON gateway. */
    LEASE(LeaseWorkload::new),
    /** Registers instances through the Eureka API. */
    REGISTRATION(EurekaRegistrationWorkload::new),
    /** Reads and writes documents in the config center. */
    CONFIGURATION(ConfigurationWorkload::new),
    /** Adds and removes learners. */
    MEMBERS(MembershipWorkload::new),
    /** Grants and revokes the roles of users. */
    ROLES(RoleWorkload::new),
    /** Sessions, ephemeral nodes and watches, through ZooKeeper's client. */
    ZNODES(ZnodeWorkload::new),
    /** Registers instances through the registry's native API. */
    NATIVE_REGISTRATION(NativeRegistrationWorkload::new),
    /** Registers instances through the Nacos HTTP API. */
    NACOS_REGISTRATION(NacosRegistrationWorkload::new),
    /** Registers instances through the Nacos Java client. */
    NACOS_CLIENT_REGISTRATION(NacosClientRegistrationWorkload::new),
    /** Registers instances as ephemeral znodes, as Curator does. */
    ZOOKEEPER_REGISTRATION(ZooKeeperRegistrationWorkload::new),
    /** Registers instances through Consul's agent API. */
    CONSUL_REGISTRATION(ConsulRegistrationWorkload::new),
    /** Acquires Consul locks and writes the protected keys. */
    CONSUL_LOCK(ConsulLockWorkload::new),
    /** Writes through every member to measure the length of outages. */
    AVAILABILITY(AvailabilityWorkload::new),
    /** Deployments, publications and znode writes at a high rate, without faults. */
    CHURN(ChurnWorkload::new),
    /** Reads, writes and removes keys of the store. */
    STORE_MAP(StoreMapWorkload::new),
    /** Increments and reads a counter of the store. */
    STORE_COUNTER(StoreCounterWorkload::new),
    /** Writes and watches keys of the store. */
    STORE_WATCH(StoreWatchWorkload::new),
    /** Holds locks of the store. */
    STORE_LOCK(StoreLockWorkload::ofLocks),
    /** Runs singleton tasks of the store. */
    STORE_SINGLETON(StoreLockWorkload::ofSingletons);

    @SuppressWarnings("ImmutableEnumChecker") // The supplier is stateless.
    private final Supplier<Workload> workload;

    Workloads(Supplier<Workload> workload) {
        this.workload = workload;
    }

    /** Returns the workloads for a server that can run while faults are injected. */
    public static Set<Workloads> faultTolerantWorkloads() {
        Set<Workloads> workloads = EnumSet.complementOf(EnumSet.of(CHURN));
        workloads.removeAll(storeWorkloads());
        return workloads;
    }

    /** Returns the workloads for an application that uses {@code fairlead-store}. */
    public static Set<Workloads> storeWorkloads() {
        return EnumSet.range(STORE_MAP, STORE_SINGLETON);
    }

    /** Creates a new workload for one experiment. */
    public Workload create() {
        return workload.get();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
