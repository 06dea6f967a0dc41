package io.fairlead.cli.kvctl.file;

import com.google.protobuf.ByteString;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.YamlText;
import io.fairlead.server.service.configcenter.YamlValidator;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * A YAML mapping of keys to values. Scalars are read literally: {@code 08} stays {@code 08}. Input files may contain
 * nested mappings, whose keys are joined with slashes, and aliases and merge keys.
 */
final class YamlFormat implements KeyFileFormat {
    private final Yaml lines = newYamlWriter(DumperOptions.ScalarStyle.PLAIN);
    private final Yaml blocks = newYamlWriter(DumperOptions.ScalarStyle.LITERAL);

    private static Yaml newYamlWriter(DumperOptions.ScalarStyle style) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setDefaultScalarStyle(style);
        options.setSplitLines(false);
        return new Yaml(options);
    }

    @Override
    public Sink openForWriting(Path target) throws IOException {
        BufferedWriter out = Files.newBufferedWriter(target);
        return new Sink() {
            @Override
            public void put(ByteString key, ByteString value) {
                Object text = toStringIfValidUtf8(value);
                boolean hasLines = text instanceof String string && string.contains("\n");
                (hasLines ? blocks : lines).dump(Collections.singletonMap(toStringIfValidUtf8(key), text), out);
            }

            @Override
            public void close() throws IOException {
                out.close();
            }
        };
    }

    private static Object toStringIfValidUtf8(ByteString bytes) {
        return bytes.isValidUtf8() ? bytes.toStringUtf8() : bytes.toByteArray();
    }

    @Override
    public void read(SourceFile source, Sink records) throws IOException {
        // Parse the whole file first, so that a syntax error is reported before any key is written.
        Map<ByteString, ByteString> all = new LinkedHashMap<>();
        try {
            Node root = parseSingleDocument(source);
            if (root != null) {
                flatten(source.path(), ByteString.EMPTY, root, all);
            }
        } catch (ConfigException | LimitExceededException | YAMLException | IllegalArgumentException e) {
            throw source.toIoException(e);
        }
        for (Map.Entry<ByteString, ByteString> entry : all.entrySet()) {
            records.put(entry.getKey(), entry.getValue());
        }
    }

    /** Returns the root of the file's only non-empty YAML document, or null if there is none. */
    private static @Nullable Node parseSingleDocument(SourceFile source) throws IOException {
        String text = source.readText();
        YamlValidator.check(text, false); // Limits the expansion of YAML aliases, and rejects cyclic aliases.
        if (source.validates()) {
            try {
                YamlValidator.check(text, true);
            } catch (ConfigException e) {
                source.notes()
                        .accept("Warning: " + source.toIoException(e).getMessage() + "; the last value is imported");
            }
        }
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        options.setTagInspector(tag -> true); // Any tag is safe, because no objects are constructed.
        Composer parts = new Composer(YamlText.parser(text), new Resolver(), options);
        Node root = null;
        while (parts.checkNode()) {
            Node part = parts.getNode();
            if (!part.getTag().equals(Tag.NULL)) {
                if (root != null) {
                    throw syntaxError(
                            source.path(),
                            part.getStartMark(),
                            "a second document follows ---; import each from its own file");
                }
                root = part;
            }
        }
        return root;
    }

    private static void flatten(Path source, ByteString prefix, Node node, Map<ByteString, ByteString> all)
            throws IOException {
        for (Map.Entry<ByteString, Node> entry :
                resolveMappingEntries(source, node).entrySet()) {
            ByteString key = prefix.concat(entry.getKey());
            if (entry.getValue() instanceof ScalarNode value) {
                all.put(key, scalarBytes(source, value));
            } else {
                flatten(source, key.concat(ByteString.copyFromUtf8("/")), entry.getValue(), all);
            }
        }
    }

    /**
     * Returns the entries of a YAML mapping with merge keys resolved. Explicit entries override merged ones, and
     * earlier merges override later ones.
     */
    private static Map<ByteString, Node> resolveMappingEntries(Path source, Node node) throws IOException {
        if (!(node instanceof MappingNode mapping)) {
            throw syntaxError(
                    source, node.getStartMark(), "expected a mapping of keys to values or to nested mappings");
        }
        Map<ByteString, Node> entries = new LinkedHashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            Node value = tuple.getValueNode();
            if (tuple.getKeyNode().getTag().equals(Tag.MERGE)) {
                for (Node merged : value instanceof SequenceNode several ? several.getValue() : List.of(value)) {
                    resolveMappingEntries(source, merged).forEach(entries::putIfAbsent);
                }
            } else {
                entries.put(scalarBytes(source, tuple.getKeyNode()), value);
            }
        }
        return entries;
    }

    private static ByteString scalarBytes(Path source, Node node) throws IOException {
        if (!(node instanceof ScalarNode scalar)) {
            throw syntaxError(source, node.getStartMark(), "a key must be a string");
        }
        return scalar.getTag().equals(Tag.BINARY)
                ? ByteString.copyFrom(Base64.getMimeDecoder().decode(scalar.getValue()))
                : ByteString.copyFromUtf8(scalar.getValue());
    }

    private static IOException syntaxError(Path source, Mark position, String description) {
        return new IOException(source + ", line " + (position.getLine() + 1) + ": " + description);
    }
}
