package io.fairlead.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;

/** Which room may know which, so that a door can come or go without the others noticing. */
@AnalyzeClasses(packages = "io.fairlead.server", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ETCD = "io.fairlead.server.etcd..";
    private static final String GATEWAY = "io.fairlead.server.gateway..";
    private static final String RPC = "io.fairlead.server.rpc..";
    private static final String REPLICA = "io.fairlead.server.replica..";
    private static final String AUTH = "io.fairlead.server.auth..";
    private static final String MEMBERS = "io.fairlead.server.members..";
    private static final String FRONT = "io.fairlead.server.front..";
    private static final String OPS = "io.fairlead.server.ops..";
    private static final String CTL = "io.fairlead.server.ctl..";
    private static final String CONFIG = "io.fairlead.server.config..";
    private static final String SPRING = "io.fairlead.server.spring..";

    private static final String EUREKA = "io.fairlead.server.eureka..";
    private static final String REGISTRY = "io.fairlead.server.registry..";
    private static final String WEB = "io.fairlead.server.web..";

    /** What the state machine offers to everybody; its packages for versions, tables and files are its own. */
    private static final String[] STORE = {
        "io.fairlead.kv",
        "io.fairlead.kv.auth",
        "io.fairlead.kv.limit",
        "io.fairlead.kv.tree",
        "io.fairlead.kv.watch",
        "io.fairlead.kv.proto..",
        "com.google.protobuf.."
    };

    @ArchTest
    static final ArchRule a_door_knows_the_replica_and_the_methods_but_neither_raft_nor_rocksdb = noClasses()
            .that()
            .resideInAnyPackage(
                    ETCD, GATEWAY, CONFIG, SPRING, "..server.etcd2..", "..server.zookeeper..", "..server.dns..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.fairlead.raft..", "io.fairlead.kv.mvcc..", "io.fairlead.kv.rocks..", "org.rocksdb..");

    /** Of the store and the replica it knows only whom the registry asks for: the caller, and which keys he has to be allowed. */
    @ArchTest
    static final ArchRule a_door_to_the_registry_knows_the_registry_and_no_other_door = classes()
            .that()
            .resideInAPackage(EUREKA)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            EUREKA,
                            REGISTRY,
                            WEB,
                            "java..",
                            "javax.xml.stream..",
                            "org.slf4j..",
                            "org.jspecify..",
                            "com.fasterxml.jackson..")
                    .or(belongToAnyOf(Caller.class, Freshness.class, KeyRange.class)));

    @ArchTest
    static final ArchRule no_door_knows_another = SlicesRuleDefinition.slices()
            .matching("io.fairlead.server.(etcd|etcd2|eureka|consul|nacos|zookeeper|dns|xds|spring)..")
            .should()
            .notDependOnEachOther();

    @ArchTest
    static final ArchRule a_door_does_not_know_what_carries_its_calls = noClasses()
            .that()
            .resideInAnyPackage(ETCD, CONFIG, SPRING)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx..", "io.netty..", FRONT, GATEWAY);

    @ArchTest
    static final ArchRule methods_know_messages_and_their_callers_only = classes()
            .that()
            .resideInAPackage(RPC)
            .should()
            .onlyDependOnClassesThat(
                    resideInAnyPackage(RPC, "java..", "org.slf4j..", "org.jspecify..", "com.google.protobuf..")
                            .or(resideInAPackage(REPLICA)));

    @ArchTest
    static final ArchRule the_replica_knows_no_door = classes()
            .that()
            .resideInAPackage(REPLICA)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            REPLICA,
                            MEMBERS,
                            AUTH,
                            "io.fairlead.raft..",
                            "io.fairlead.kv.lease..",
                            "io.fairlead.kv.space..",
                            "java..",
                            "org.slf4j..",
                            "org.jspecify..")
                    .or(resideInAnyPackage(STORE))
                    .or(belongToAnyOf(StorageException.class)));

    @ArchTest
    static final ArchRule who_users_are_depends_on_the_store_alone = noClasses()
            .that()
            .resideInAPackage(AUTH)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(REPLICA, MEMBERS, RPC, ETCD, GATEWAY, FRONT, OPS, "io.fairlead.raft..");

    @ArchTest
    static final ArchRule the_members_are_known_to_the_replica_and_not_the_other_way_round = noClasses()
            .that()
            .resideInAPackage(MEMBERS)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(REPLICA, RPC, ETCD, GATEWAY, FRONT, OPS, "io.fairlead.kv.mvcc..", "org.rocksdb..");

    @ArchTest
    static final ArchRule the_front_carries_calls_and_serves_none = noClasses()
            .that()
            .resideInAPackage(FRONT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ETCD, "io.fairlead.kv..", "io.fairlead.raft..");

    @ArchTest
    static final ArchRule pages_reach_the_store_through_the_replica = noClasses()
            .that()
            .resideInAPackage(OPS)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.fairlead.kv.mvcc..", "io.fairlead.kv.rocks..", ETCD, GATEWAY);

    /** The quickstart is a client as all others are. */
    @ArchTest
    static final ArchRule the_quickstart_knows_nothing_of_the_server = noClasses()
            .that()
            .resideInAPackage(CTL)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ETCD, GATEWAY, FRONT, OPS, REPLICA, RPC);
}
