package com.example.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fairlead.store.FairleadStore;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks the shaded jar as an application receives it. */
class ArtifactTest {
    private static final String LIBRARIES = "io.fairlead.store.shaded.";

    @Test
    void dependencies_are_only_rocksdb_slf4j_and_jspecify() {
        assertEquals(List.of(), Jars.dependenciesExcept("fairlead-store", "rocksdbjni", "slf4j-", "jspecify"));
    }

    @Test
    void size_for_one_platform_is_at_most_20_megabytes() {
        long bytes = Stream.of(Jars.dependenciesExcept("rocksdbjni"), Jars.others("fairlead-rocksdb"))
                .flatMap(List::stream)
                .mapToLong(File::length)
                .sum();
        assertTrue(bytes <= 20_000_000, bytes + " bytes");
    }

    @Test
    void module_exports_only_the_api() {
        assertEquals(
                "[io.fairlead.store]",
                FairleadStore.class.getModule().getDescriptor().exports().toString());
    }

    @Test
    void no_class_or_resource_can_collide_with_another_library() throws IOException {
        try (ZipFile jar = new ZipFile(Jars.store())) {
            assertEquals(
                    List.of(
                            "META-INF/LICENSE",
                            "META-INF/MANIFEST.MF",
                            "META-INF/THIRD-PARTY-NOTICES.txt",
                            "META-INF/sbom/fairlead-store.cdx.json",
                            "module-info.class"),
                    jar.stream()
                            .filter(entry -> !entry.isDirectory())
                            .map(ZipEntry::getName)
                            .filter(name -> !name.startsWith("io/fairlead/store/"))
                            .filter(name -> !name.startsWith("META-INF/native/libio_fairlead_store_"))
                            .sorted()
                            .toList());
        }
    }

    /** Relocation rewrites string constants, and descriptors are stored in such constants. */
    @Test
    void relocated_protobuf_parses_every_descriptor() throws Exception {
        try (ZipFile jar = new ZipFile(Jars.store());
                URLClassLoader loader = loadOnClassPath()) {
            List<String> schemas = jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.matches(".*/kv/proto/\\w+Proto\\.class"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .toList();
            assertTrue(schemas.contains(LIBRARIES + "kv.proto.RpcProto"));
            for (String schema : schemas) {
                loader.loadClass(schema).getMethod("getDescriptor").invoke(null);
            }
        }
    }

    /** The build rewrites the lambdas and records of Fairlead's own classes. Reflection makes the JVM verify them. */
    @Test
    void rewritten_classes_pass_bytecode_verification() throws Exception {
        try (ZipFile jar = new ZipFile(Jars.store())) {
            List<String> names = jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.matches("io/fairlead/store/(?!shaded/(io|protobuf)/).*\\.class"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .toList();
            assertTrue(names.contains("io.fairlead.store.StoreMap$$Fn0"));
            for (String name : names) {
                assertNotNull(
                        FairleadStore.class.getClassLoader().loadClass(name).getDeclaredMethods());
            }
        }
    }

    /** Without the library, the transport would silently fall back to NIO. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void relocated_netty_loads_its_native_library() throws Exception {
        try (URLClassLoader loader = loadOnClassPath()) {
            loader.loadClass(LIBRARIES + "io.netty.channel.epoll.Epoll")
                    .getMethod("ensureAvailability")
                    .invoke(null);
        }
    }

    /** The module does not let tests call its internal classes. */
    private static URLClassLoader loadOnClassPath() throws IOException {
        return new URLClassLoader(new URL[] {Jars.store().toURI().toURL()}, null);
    }
}
