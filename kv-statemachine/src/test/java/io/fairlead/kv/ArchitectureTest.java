package io.fairlead.kv;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.fairlead.kv.keys.LockPatterns;
import io.fairlead.kv.keys.SystemKeys;

/** Checks the allowed dependencies between the packages of this module. */
@ArchTag("extended")
@AnalyzeClasses(packages = "io.fairlead.kv", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.fairlead.kv";
    private static final String APPLY = "io.fairlead.kv.apply..";
    private static final String AUTH = "io.fairlead.kv.auth..";
    private static final String BACKUP = "io.fairlead.kv.backup..";
    private static final String BOLT = "io.fairlead.kv.bolt..";
    private static final String INTERNAL = "io.fairlead.kv.internal..";
    private static final String LEASE = "io.fairlead.kv.lease..";
    private static final String TREE = "io.fairlead.kv.tree..";
    private static final String LIMIT = "io.fairlead.kv.limit..";
    private static final String LOCAL = "io.fairlead.kv.local..";
    private static final String MAINTENANCE = "io.fairlead.kv.maintenance..";
    private static final String MVCC = "io.fairlead.kv.mvcc..";
    private static final String PROTO = "io.fairlead.kv.proto..";
    private static final String REQUEST = "io.fairlead.kv.request..";
    private static final String ROCKS = "io.fairlead.kv.rocks..";
    private static final String SPACE = "io.fairlead.kv.space..";
    private static final String STORE_PROTO = "io.fairlead.kv.remote..";
    private static final String TABLE = "io.fairlead.kv.table..";
    private static final String TXN = "io.fairlead.kv.txn..";
    private static final String WAL = "io.fairlead.kv.wal..";
    private static final String WATCH = "io.fairlead.kv.watch..";
    private static final String WIRE = "io.fairlead.kv.wire..";

    /** The shared types and libraries that the internal packages may use. */
    private static final DescribedPredicate<JavaClass> SHARED_TYPES = belongToAnyOf(
                    KeyRange.class,
                    Feature.class,
                    FeatureLevel.class,
                    KvError.class,
                    KvOptions.class,
                    KvRequests.class,
                    KvResult.class,
                    Lease.class,
                    LeaseChange.class,
                    RestoredRevisions.class,
                    Revision.class,
                    StoreCounters.class,
                    LockPatterns.class,
                    SystemKeys.class)
            .or(resideInAnyPackage(
                    INTERNAL, PROTO, WIRE, "java..", "org.jspecify..", "org.slf4j..", "com.google.protobuf.."));

    @ArchTest
    static final ArchRule only_storage_packages_use_rocksdb = noClasses()
            .that()
            .resideOutsideOfPackages(ROCKS, MVCC, TABLE)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule rocks_package_does_not_depend_on_higher_layers = classes()
            .that()
            .resideInAPackage(ROCKS)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(ROCKS, "org.rocksdb..")));

    @ArchTest
    static final ArchRule mvcc_does_not_depend_on_tables_or_commands = classes()
            .that()
            .resideInAPackage(MVCC)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(MVCC, ROCKS, "org.rocksdb..")));

    @ArchTest
    static final ArchRule tables_do_not_depend_on_commands = classes()
            .that()
            .resideInAPackage(TABLE)
            .should()
            .onlyDependOnClassesThat(
                    SHARED_TYPES.or(resideInAnyPackage(TABLE, AUTH, LIMIT, MVCC, ROCKS, STORE_PROTO, "org.rocksdb..")));

    @ArchTest
    static final ArchRule request_validation_does_not_depend_on_the_store = classes()
            .that()
            .resideInAPackage(REQUEST)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(REQUEST)));

    @ArchTest
    static final ArchRule authorization_does_not_depend_on_the_store = classes()
            .that()
            .resideInAPackage(AUTH)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(AUTH)));

    @ArchTest
    static final ArchRule znode_rules_do_not_depend_on_the_store = classes()
            .that()
            .resideInAPackage(TREE)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(TREE, AUTH)));

    @ArchTest
    static final ArchRule limits_do_not_depend_on_the_store = classes()
            .that()
            .resideInAPackage(LIMIT)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(LIMIT)));

    /** Ensures that the result of a command cannot depend on the leader, the clock or the watchers. */
    @ArchTest
    static final ArchRule executors_depend_only_on_storage_and_rules = classes()
            .that()
            .resideInAnyPackage(APPLY, TXN)
            .should()
            .onlyDependOnClassesThat(
                    SHARED_TYPES.or(resideInAnyPackage(APPLY, AUTH, LIMIT, TREE, TXN, TABLE, MVCC, ROCKS)));

    @ArchTest
    static final ArchRule watchers_access_the_store_only_through_mvcc = classes()
            .that()
            .resideInAPackage(WATCH)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(WATCH, MVCC, "io.fairlead.raft.spi..")));

    /** The bolt package implements only the bbolt file format, and does not interpret the stored data. */
    @ArchTest
    static final ArchRule bolt_package_is_self_contained = classes()
            .that()
            .resideInAPackage(BOLT)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(BOLT, "java..", "org.jspecify.."));

    @ArchTest
    static final ArchRule etcd_wal_reader_does_not_depend_on_the_store = classes()
            .that()
            .resideInAPackage(WAL)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(WAL, WIRE, "java..", "org.jspecify.."));

    @ArchTest
    static final ArchRule backups_depend_only_on_bolt_mvcc_and_tables = classes()
            .that()
            .resideInAPackage(BACKUP)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES.or(resideInAnyPackage(BACKUP, BOLT, MVCC, TABLE)));

    /** The lease and space packages use only public interfaces, so they could be moved to a separate module. */
    @ArchTest
    static final ArchRule lease_and_space_packages_use_only_public_interfaces = classes()
            .that()
            .resideInAnyPackage(LEASE, SPACE)
            .should()
            .onlyDependOnClassesThat(SHARED_TYPES
                    .or(belongToAnyOf(KvStore.class, KvCommand.class, KvCommand.Kind.class, KvCommand.Origin.class))
                    .or(resideInAnyPackage(LEASE, SPACE, "io.fairlead.raft..")));

    @ArchTest
    static final ArchRule store_does_not_depend_on_the_packages_that_run_a_member = noClasses()
            .that()
            .resideOutsideOfPackages(LOCAL, MAINTENANCE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(LOCAL, MAINTENANCE);

    @ArchTest
    static final ArchRule local_and_maintenance_packages_change_data_only_through_the_log = noClasses()
            .that()
            .resideInAnyPackage(LOCAL, MAINTENANCE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(APPLY, TABLE);

    @ArchTest
    static final ArchRule packages_have_no_dependency_cycles = slices().matching(
                    "io.fairlead.kv.(apply|auth|backup|bolt|comparison|lease|limit|local|maintenance|"
                            + "mvcc|rocks|space|table|tree|txn|wal|watch|wire)..")
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule internal_packages_do_not_depend_on_the_state_machine = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT)
            .should()
            .dependOnClassesThat(belongToAnyOf(KvStateMachine.class, CommandDispatcher.class));
}
