package io.fairlead.server;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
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
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.fairlead.server.transport.VertxInternals;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Enforces the layering that docs/architecture.md describes. */
@ArchTag("extended")
@AnalyzeClasses(packages = "io.fairlead.server", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.fairlead.server";

    /** The classes of the root package that belong to the top layer. Its other classes belong to the bottom layer. */
    private static final DescribedPredicate<JavaClass> ENTRY_POINTS = belongToAnyOf(
            Main.class, Etcd.class, Server.class, ServerProcess.class, Settings.class, RestoredCluster.class);

    private static final DescribedPredicate<JavaClass> ERRORS_AND_VERSION =
            belongToAnyOf(StartException.class, StoreDiffersException.class, Remedy.class, Version.class);

    /** The layers, from top to bottom. A class belongs to the first layer that matches. */
    private static final List<DescribedPredicate<JavaClass>> LAYERS = List.of(
            inPackages("embedded").or(ENTRY_POINTS),
            inPackages("bootstrap"),
            inPackages("settings"),
            inPackages("adapter"),
            inPackages("transport"),
            inPackages("observability", "logging"),
            inPackages("service"),
            inPackages("api", "rpc"),
            inPackages("replica", "members", "auth"),
            inPackages("common", "limits", "tls", "ops", "consul", "dns", "eureka", "nacos", "zookeeper")
                    .or(resideInAnyPackage(ROOT)));

    @ArchTest
    static final ArchRule layer_uses_only_the_layers_below_it = classes()
            .should(new ArchCondition<>("belong to a layer and use no higher one") {
                private final Map<JavaClass, Integer> layers = new HashMap<>();

                private int layerOf(JavaClass type) {
                    return layers.computeIfAbsent(type, ArchitectureTest::findLayer);
                }

                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    int layer = layerOf(type);
                    if (layer == LAYERS.size()) {
                        events.add(SimpleConditionEvent.violated(type, type.getName() + " is in no layer"));
                    }
                    type.getDirectDependenciesFromSelf().stream()
                            .filter(use -> layerOf(use.getTargetClass().getBaseComponentType()) < layer)
                            .forEach(use -> events.add(SimpleConditionEvent.violated(use, use.getDescription())));
                }
            });

    @ArchTest
    static final ArchRule packages_form_no_cycle = slices().assignedFrom(new SliceAssignment() {
                @Override
                public SliceIdentifier getIdentifierOf(JavaClass type) {
                    if (ENTRY_POINTS.test(type)) {
                        return SliceIdentifier.of("entry points");
                    }
                    return SliceIdentifier.of(ERRORS_AND_VERSION.test(type) ? "errors" : type.getPackageName());
                }

                @Override
                public String getDescription() {
                    return "packages";
                }
            })
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule adapters_do_not_use_each_other = slices().matching(ROOT + ".adapter.(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(alwaysTrue(), inPackages("adapter.spi", "adapter.shared"));

    @ArchTest
    static final ArchRule one_class_uses_the_internals_of_vertx = noClasses()
            .that()
            .doNotBelongToAnyOf(VertxInternals.class)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx..impl..", "io.vertx..internal..");

    private static DescribedPredicate<JavaClass> inPackages(String... packages) {
        return resideInAnyPackage(
                Arrays.stream(packages).map(name -> ROOT + "." + name + "..").toArray(String[]::new));
    }

    private static int findLayer(JavaClass type) {
        int layer = 0;
        while (layer < LAYERS.size() && !LAYERS.get(layer).test(type)) {
            layer++;
        }
        return layer;
    }
}
