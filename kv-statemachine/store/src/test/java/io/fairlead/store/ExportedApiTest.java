package io.fairlead.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Other libraries are relocated and not exported, so an application could not use their types. */
@Tag("extended")
class ExportedApiTest {
    private static final String API = "io.fairlead.store";

    @Test
    void api_uses_only_its_own_types_and_those_of_java_base() {
        List<JavaClass> exported = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages(API).stream()
                        .filter(ExportedApiTest::isExported)
                        .toList();

        assertThat(exported).isNotEmpty();
        for (JavaClass type : exported) {
            assertThat(typesInSignatures(type))
                    .as(type.getName())
                    .allMatch(used -> isExported(used) || used.reflect().getModule() == Object.class.getModule());
        }
    }

    private static List<JavaClass> typesInSignatures(JavaClass type) {
        List<JavaType> types = new ArrayList<>(type.getInterfaces());
        type.getSuperclass().ifPresent(types::add);
        types.addAll(type.getTypeParameters());
        type.getMembers().stream()
                .filter(ExportedApiTest::isVisible)
                .forEach(member -> types.addAll(member.getAllInvolvedRawTypes()));
        type.getCodeUnits().stream()
                .filter(ExportedApiTest::isVisible)
                .forEach(method -> types.addAll(method.getExceptionTypes()));
        return types.stream()
                .flatMap(each -> each.getAllInvolvedRawTypes().stream())
                .toList();
    }

    private static boolean isExported(JavaClass type) {
        return type.getPackageName().equals(API)
                && isVisible(type)
                && type.getEnclosingClass().map(ExportedApiTest::isExported).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
