package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks this module's metadata for GraalVM native images. Netty ships the metadata for its own classes. */
@Tag("extended")
class NativeImageTest {
    private static final String METADATA =
            "/META-INF/native-image/io.fairlead/raft-transport-netty/reflect-config.json";

    /**
     * Netty uses reflection to find the events that a handler ignores. Without metadata it delivers all events, which
     * is slower.
     */
    @Test
    void reflection_metadata_lists_exactly_the_channel_handlers() throws IOException {
        List<String> handlers = new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("io.fairlead.raft.netty")
                        .stream()
                        .filter(each -> each.isAssignableTo(ChannelHandler.class))
                        .map(JavaClass::getName)
                        .toList();

        assertThat(classNamesInMetadata()).containsExactlyInAnyOrderElementsOf(handlers);
    }

    private static List<String> classNamesInMetadata() throws IOException {
        try (InputStream in = Objects.requireNonNull(NettyTransport.class.getResourceAsStream(METADATA))) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return Pattern.compile("\"name\": \"(.*)\"")
                    .matcher(text)
                    .results()
                    .map(name -> name.group(1))
                    .toList();
        }
    }
}
