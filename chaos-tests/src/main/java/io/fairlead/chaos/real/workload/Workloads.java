package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.Workload;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** The workloads by their names. */
public enum Workloads {
    /** Single keys, read and written through jetcd. */
    REGISTER(Register::new),
    /** Transactions that append to lists, through jetcd. */
    APPEND(Append::new),
    /** Keys below prefixes, added and listed in JSON over HTTP. */
    SET(Sets::new),
    /** Money between accounts, through jetcd. */
    BANK(Bank::new),
    /** Locks and what they protect, through jetcd. */
    LOCK(Locks::new),
    /** Leaders and what they say, through jetcd. */
    ELECTION(Elections::new),
    /** Changes and who watches them, through jetcd. */
    WATCH(Watches::new),
    /** Leases, in JSON over HTTP. */
    LEASE(LeaseTerms::new),
    /** Instances that register as clients of Eureka do. */
    REGISTRATION(Registrations::new),
    /** Documents of the config centre. */
    CONFIGURATION(Documents::new),
    /** Learners that come and go. */
    MEMBERS(Learners::new),
    /** Roles of users. */
    ROLES(Roles::new),
    /** Sessions, ephemeral nodes and watches, through ZooKeeper's client. */
    ZNODES(Znodes::new),
    /** Instances that use the registry's own API. */
    NATIVE_REGISTRATION(NativeRegistrations::new),
    /** Instances that use Nacos' HTTP API. */
    NACOS_REGISTRATION(NacosRegistrations::new),
    /** Instances of Nacos' Java client. */
    NACOS_CLIENT_REGISTRATION(NacosClientRegistrations::new),
    /** Instances that are znodes, as with Curator. */
    ZOOKEEPER_REGISTRATION(ZooKeeperRegistrations::new),
    /** Instances that use Consul's agent API. */
    CONSUL_REGISTRATION(ConsulRegistrations::new),
    /** Consul's locks and what they protect. */
    CONSUL_LOCK(ConsulLocks::new),
    /** Writes that measure outages. */
    AVAILABILITY(Availability::new),
    /** Deployments, publications and znode writes at a high rate, without faults. */
    CHURN(Churn::new);

    @SuppressWarnings("ImmutableEnumChecker") // a constructor
    private final Supplier<Workload> workload;

    Workloads(Supplier<Workload> workload) {
        this.workload = workload;
    }

    /** All that tolerate faults. */
    public static Set<Workloads> forFaults() {
        return EnumSet.complementOf(EnumSet.of(CHURN));
    }

    /** One for an experiment. */
    public Workload create() {
        return workload.get();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
