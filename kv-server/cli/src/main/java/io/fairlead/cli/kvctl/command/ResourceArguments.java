package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.common.Json;
import io.fairlead.server.common.Spelling;
import io.fairlead.server.service.access.ResourceType;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The arguments that select the resource of a grant. The member validates the names. */
final class ResourceArguments {
    static final String TYPES =
            "The type of resource: namespace, group, service, node, document, store, znode or consul-key.";
    static final String NAME = "The name of the resource. A trailing * makes it a prefix; put it in quotes.";

    private static final String QUOTE = "put the name in quotes, as in 'orders-*', or use --prefix";

    @Option(
            names = "--namespace",
            paramLabel = "NAMESPACE",
            description = "The namespace of a group, service or document. Default: public.")
    @Nullable String namespace;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "The group of a service or document. Default: DEFAULT_GROUP.")
    @Nullable String group;

    @Option(names = "--prefix", description = "Select all resources whose name starts with NAME.")
    boolean isPrefix;

    @Option(names = "--from-key", hidden = true)
    boolean isFromKey;

    /**
     * Returns whether the arguments are an etcd key range, {@code KEY [END]}, instead of a typed resource. In that case
     * {@code grant} abbreviates {@code grant-permission}, as in etcdctl. A misspelled resource type is not treated as
     * the start of a range, which could grant far too many keys.
     */
    boolean detectEtcdKeyRange(String type, @Nullable List<String> names, Terminal terminal) {
        if (namespace != null || group != null || (names != null && names.size() > 1)) {
            return false;
        }
        if (!type.matches("[A-Za-z_-]+")) {
            return true;
        }
        boolean resemblesType = resourceTypeLabels().stream()
                .anyMatch(label -> Spelling.resembles(type, label) || (type.length() > 2 && label.contains(type)));
        if (names == null) {
            if (resourceTypeLabels().contains(type.toLowerCase(Locale.ROOT))) {
                terminal.warn("Note: '" + type + "' is taken for an etcd key, because no NAME follows it.");
            }
            return true;
        }
        String end = names.get(0);
        boolean isRange = end.startsWith(type)
                ? !resourceTypeLabels().contains(type.toLowerCase(Locale.ROOT))
                : !resemblesType && !end.endsWith("*") && (end.isEmpty() || type.compareTo(end) < 0);
        if (isRange) {
            terminal.warn("Note: '" + type + "' is not a resource type, so it starts a range of etcd keys.");
        }
        return isRange;
    }

    private static List<String> resourceTypeLabels() {
        return Arrays.stream(ResourceType.values()).map(ResourceType::label).toList();
    }

    /**
     * Returns the fields of the resource.
     *
     * @param names all arguments after the type; more than one is usually a pattern that the shell has expanded
     * @param keyCommand the command that does the same for raw keys
     */
    ObjectNode toJson(String type, @Nullable List<String> names, String keyCommand, Terminal terminal) {
        if (names != null && names.size() > 1) {
            throw CommandException.badArguments("expected one NAME, but got " + names.size()
                    + "\n  if the shell has replaced a * with file names, " + QUOTE);
        }
        String label = type.toLowerCase(Locale.ROOT);
        List<String> labels = resourceTypeLabels();
        if (!labels.contains(label)) {
            throw CommandException.badArguments("invalid resource type '" + type + "': use " + String.join(", ", labels)
                    + "\n  for etcd keys, use 'kvctl role " + keyCommand + "'");
        }
        if (isFromKey) {
            throw CommandException.badArguments("--from-key applies only to etcd keys");
        }
        if (names == null || names.isEmpty()) {
            throw CommandException.badArguments("the NAME of the " + label + " is missing; '*' selects all");
        }
        String name = names.get(0);
        if (!isPrefix && !name.startsWith("/") && new File(name).exists()) {
            terminal.warn("Note: '" + name + "' is also a file here. If the shell has replaced a * with it, " + QUOTE);
        }
        ObjectNode json = Json.MAPPER.createObjectNode().put("type", label);
        if (namespace != null) {
            json.put("namespace", namespace);
        }
        if (group != null) {
            json.put("group", group);
        }
        return json.put("name", isPrefix && !name.endsWith("*") ? name + "*" : name);
    }

    /** Returns the arguments that select a resource, quoted for a shell. */
    static String toShellArguments(JsonNode resource) {
        return resource.path("type").asText() + " "
                + shellQuote(resource.path("name").asText())
                + Stream.of("namespace", "group")
                        .filter(resource::has)
                        .map(field -> " --" + field + " "
                                + shellQuote(resource.get(field).asText()))
                        .collect(Collectors.joining());
    }

    private static String shellQuote(String argument) {
        return argument.matches("[\\w./:@-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'";
    }

    /** Describes a resource in a sentence. */
    static String describe(JsonNode resource) {
        String scope = Stream.of("namespace", "group")
                .filter(resource::has)
                .map(field -> field + " " + resource.get(field).asText())
                .collect(Collectors.joining(", "));
        return resource.path("type").asText() + " " + resource.path("name").asText()
                + (scope.isEmpty() ? "" : " (" + scope + ")");
    }
}
