package io.fairlead.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Maven module whose POM has the property {@code api}.
 *
 * @param name the module's directory, relative to the root
 * @param packages the exported packages
 * @param exposedTypes the types of other packages that exported signatures use; {@code *} at the end matches any text
 */
record ExportingModule(String name, List<String> packages, List<String> exposedTypes) {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    static List<ExportingModule> all() throws IOException {
        List<ExportingModule> modules = new ArrayList<>();
        for (String name : valuesOf("module", ROOT)) {
            Path directory = ROOT.resolve(name);
            List<String> packages = valuesOf("api", directory);
            if (!packages.isEmpty()) {
                modules.add(new ExportingModule(name, packages, valuesOf("api.exposed", directory)));
            }
        }
        return modules;
    }

    private static List<String> valuesOf(String element, Path directory) throws IOException {
        return Pattern.compile("<" + Pattern.quote(element) + ">([^<]*)<")
                .matcher(Files.readString(directory.resolve("pom.xml")))
                .results()
                .flatMap(match -> Stream.of(match.group(1).split(",", -1)))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    Path signatureList() {
        return ROOT.resolve(name).resolve("api.txt");
    }

    Path classes() {
        return ROOT.resolve(name).resolve("target/classes");
    }

    /** Generated protobuf classes are left out, because a change to them shows in the {@code .proto} files. */
    boolean exports(String className) {
        String packageName = className.substring(0, Math.max(0, className.lastIndexOf('.')));
        return (packages.contains(packageName) && !packageName.endsWith(".proto"))
                || exposedTypes.stream()
                        .anyMatch(type -> type.endsWith("*")
                                ? className.startsWith(type.substring(0, type.length() - 1))
                                : className.equals(type));
    }

    @Override
    public String toString() {
        return name;
    }
}
