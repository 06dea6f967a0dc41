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
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the allowed dependencies between the packages of this module. */
@AnalyzeClasses(packages = "io.fairlead.kv", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.fairlead.kv";
    private static final String APPLY = "io.fairlead.kv.apply..";
    private static final String AUTH = "io.fairlead.kv.auth..";
    private static final String BACKUP = "io.fairlead.kv.backup..";
    private static final String BOLT = "io.fairlead.kv.bolt..";
    private static final String LEASE = "io.fairlead.kv.lease..";
    private static final String TREE = "io.fairlead.kv.tree..";
    private static final String LIMIT = "io.fairlead.kv.limit..";
    private static final String MVCC = "io.fairlead.kv.mvcc..";
    private static final String PROTO = "io.fairlead.kv.proto..";
    private static final String REQUEST = "io.fairlead.kv.request..";
    private static final String ROCKS = "io.fairlead.kv.rocks..";
    private static final String SPACE = "io.fairlead.kv.space..";
    private static final String TABLE = "io.fairlead.kv.table..";
    private static final String TXN = "io.fairlead.kv.txn..";
    private static final String WAL = "io.fairlead.kv.wal..";
    private static final String WATCH = "io.fairlead.kv.watch..";
    private static final String WIRE = "io.fairlead.kv.wire..";

    /** The shared types and libraries that the internal packages may use. */
    private static final DescribedPredicate<JavaClass> WORDS = belongToAnyOf(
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
                    StoreCounters.class)
            .or(resideInAnyPackage(PROTO, WIRE, "java..", "org.jspecify..", "org.slf4j..", "com.google.protobuf.."));

    @ArchTest
    static final ArchRule only_what_stores_records_knows_rocksdb = noClasses()
            .that()
            .resideOutsideOfPackages(ROCKS, MVCC, TABLE)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule the_database_knows_nothing_of_what_it_stores = classes()
            .that()
            .resideInAPackage(ROCKS)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(ROCKS, "org.rocksdb..")));

    @ArchTest
    static final ArchRule versions_of_keys_know_no_table_and_no_command = classes()
            .that()
            .resideInAPackage(MVCC)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(MVCC, ROCKS, "org.rocksdb..")));

    @ArchTest
    static final ArchRule tables_know_no_command = classes()
            .that()
            .resideInAPackage(TABLE)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(TABLE, AUTH, LIMIT, MVCC, ROCKS, "org.rocksdb..")));

    @ArchTest
    static final ArchRule requests_are_checked_without_the_store = classes()
            .that()
            .resideInAPackage(REQUEST)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(REQUEST)));

    @ArchTest
    static final ArchRule rights_are_judged_without_the_store = classes()
            .that()
            .resideInAPackage(AUTH)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(AUTH)));

    @ArchTest
    static final ArchRule the_rules_of_the_tree_are_known_without_the_store = classes()
            .that()
            .resideInAPackage(TREE)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(TREE, AUTH)));

    @ArchTest
    static final ArchRule limits_are_known_without_the_store = classes()
            .that()
            .resideInAPackage(LIMIT)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(LIMIT)));

    /** Ensures that the result of a command cannot depend on the leader, the clock or the watchers. */
    @ArchTest
    static final ArchRule executors_know_keys_and_tables_alone = classes()
            .that()
            .resideInAnyPackage(APPLY, TXN)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(APPLY, AUTH, LIMIT, TREE, TXN, TABLE, MVCC, ROCKS)));

    @ArchTest
    static final ArchRule watchers_know_views_and_changes_alone = classes()
            .that()
            .resideInAPackage(WATCH)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(WATCH, MVCC, "io.fairlead.raft.spi..")));

    /** The bolt package implements only the bbolt file format, and does not interpret the stored data. */
    @ArchTest
    static final ArchRule files_of_bbolt_know_nothing_of_what_is_in_them = classes()
            .that()
            .resideInAPackage(BOLT)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(BOLT, "java..", "org.jspecify.."));

    @ArchTest
    static final ArchRule the_log_of_an_etcd_is_read_without_the_store = classes()
            .that()
            .resideInAPackage(WAL)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(WAL, WIRE, "java..", "org.jspecify.."));

    @ArchTest
    static final ArchRule backups_know_views_and_tables_alone = classes()
            .that()
            .resideInAPackage(BACKUP)
            .should()
            .onlyDependOnClassesThat(WORDS.or(resideInAnyPackage(BACKUP, BOLT, MVCC, TABLE)));

    /** The lease and space packages use only public interfaces, so they could be moved to a separate module. */
    @ArchTest
    static final ArchRule what_looks_after_the_store_stands_on_the_public_interfaces = classes()
            .that()
            .resideInAnyPackage(LEASE, SPACE)
            .should()
            .onlyDependOnClassesThat(WORDS.or(
                            belongToAnyOf(KvStore.class, KvCommand.class, KvCommand.Kind.class, KvCommand.Origin.class))
                    .or(resideInAnyPackage(LEASE, SPACE, "io.fairlead.raft..")));

    @ArchTest
    static final ArchRule rooms_have_no_cycles = slices().matching(
                    "io.fairlead.kv.(apply|auth|backup|bolt|lease|limit|mvcc|rocks|space|table|tree|txn|wal|watch|wire)..")
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule nobody_inside_knows_the_state_machine = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT)
            .should()
            .dependOnClassesThat(belongToAnyOf(KvStateMachine.class, CommandDispatch.class));
}
