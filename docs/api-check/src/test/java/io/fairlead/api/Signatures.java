package io.fairlead.api;

import static com.tngtech.archunit.core.domain.JavaModifier.ABSTRACT;
import static com.tngtech.archunit.core.domain.JavaModifier.FINAL;
import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.JavaModifier.STATIC;
import static com.tngtech.archunit.core.domain.JavaModifier.SYNTHETIC;
import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Renders the exported types and members of a module, one line each, from its class files. */
final class Signatures {
    static final String DEPRECATED = " @Deprecated";

    private static final Pattern FAMILIAR_PACKAGE = Pattern.compile("\\bjava\\.([a-z]+\\.)+|\\bio\\.fairlead\\.");
    private static final Set<String> IMPLICIT_SUPERCLASSES =
            Set.of("java.lang.Object", "java.lang.Record", "java.lang.Enum");
    private static final Set<String> OBJECT_METHODS = Set.of("equals", "hashCode", "toString");
    private static final Set<String> ENUM_METHODS = Set.of("values", "valueOf");

    private Signatures() {}

    static List<String> of(ExportingModule module) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(module.classes())) {
            files = all.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> module.exports(classNameOf(module.classes().relativize(file))))
                    .toList();
        }
        return new ClassFileImporter()
                .importPaths(files).stream()
                        .filter(Signatures::isVisibleType)
                        .flatMap(type -> Stream.concat(
                                Stream.of(renderType(type)),
                                type.getMembers().stream()
                                        .filter(Signatures::isListed)
                                        .map(Signatures::renderMember)))
                        .map(line -> FAMILIAR_PACKAGE.matcher(line).replaceAll(""))
                        .sorted()
                        .toList();
    }

    private static String classNameOf(Path file) {
        return file.toString().replace(File.separatorChar, '.').replaceFirst("\\.class$", "");
    }

    private static boolean isVisibleType(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(Signatures::isVisibleType).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        Set<JavaModifier> modifiers = element.getModifiers();
        return (modifiers.contains(PUBLIC) || modifiers.contains(PROTECTED)) && !modifiers.contains(SYNTHETIC);
    }

    private static boolean isListed(JavaMember member) {
        return isVisible(member)
                && !OBJECT_METHODS.contains(member.getName())
                && !(member.getOwner().isEnum() && ENUM_METHODS.contains(member.getName()))
                && member.getAnnotations().stream()
                        .noneMatch(
                                annotation -> annotation.getRawType().getName().endsWith(".Internal"));
    }

    private static String renderType(JavaClass type) {
        Stream<JavaType> supertypes = Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream())
                .filter(supertype ->
                        !IMPLICIT_SUPERCLASSES.contains(supertype.toErasure().getName()));
        return type.getName() + " " + kindOf(type)
                + joined(" extends ", supertypes.map(JavaType::getName).sorted())
                + (type.isAnnotatedWith(Deprecated.class) ? DEPRECATED : "");
    }

    private static String kindOf(JavaClass type) {
        if (type.isInterface()) {
            return type.isAnnotation() ? "annotation" : "interface";
        }
        if (type.isRecord()) {
            return "record";
        }
        return type.isEnum() ? "enum" : "class" + modifiersOf(type, ABSTRACT, FINAL);
    }

    private static String renderMember(JavaMember member) {
        return member.getOwner().getName() + "#" + member.getName()
                + (member instanceof JavaCodeUnit code
                        ? renderCall(code)
                        : ": " + nameOf(((JavaField) member).getType()))
                + modifiersOf(member, PROTECTED, STATIC, ABSTRACT)
                + (member.isAnnotatedWith(Deprecated.class) ? DEPRECATED : "");
    }

    private static String renderCall(JavaCodeUnit code) {
        return code.getParameterTypes().stream().map(Signatures::nameOf).collect(joining(", ", "(", ")"))
                + (code.isConstructor() ? "" : ": " + nameOf(code.getReturnType()))
                + joined(" throws ", code.getExceptionTypes().stream().map(JavaClass::getName));
    }

    /** The name of an array class is its descriptor, such as {@code [B}. */
    private static String nameOf(JavaType type) {
        return type instanceof JavaClass array && array.isArray()
                ? nameOf(array.getComponentType()) + "[]"
                : type.getName();
    }

    private static String modifiersOf(HasModifiers element, JavaModifier... shown) {
        return Stream.of(shown)
                .filter(element.getModifiers()::contains)
                .map(modifier -> " " + modifier.name().toLowerCase(Locale.ROOT))
                .collect(joining());
    }

    private static String joined(String prefix, Stream<String> names) {
        String text = names.collect(joining(", "));
        return text.isEmpty() ? "" : prefix + text;
    }
}
