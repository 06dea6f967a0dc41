package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.common.Spelling;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Handles the parameters and fields that the native API does not take. One is refused if it resembles a name
 * that decides the result, because the change would then be another than the client intends. Any other is ignored with
 * a warning.
 */
final class UnknownInput {
    private static final List<String> NAMESPACE = List.of("namespace", "ns", "tenant");

    /** What decides the result of any change, in the words of this API and of those that its users come from. */
    private static final List<String> DECISIVE = Stream.of(
                    "namespace ns group tenant", // which document changes
                    "percent label address gray canary beta", // who receives the change
                    "known ifMatch ifNoneMatch cas casMd5 expectedVersion prevIndex", // on which condition
                    "dry dryRun apply plan preview simulate validateOnly checkOnly") // whether it is made at all
            .flatMap(names -> Stream.of(names.split(" ", -1)))
            .toList();

    /** What decides the result only where the route takes it. */
    private static final List<String> CONTENT = List.of("type", "to", "instances", "documents");

    /** The query parameters of all routes, in lower case. */
    static final Set<String> PARAMETERS =
            Set.copyOf(List.of(("address after ago allnamespaces application apply at available before client comment"
                            + " consistent count description details displayname document field format from group known label limit name"
                            + " namespace peerurls percent plan policy q replaces revision revisions service source stale state tags text to"
                            + " base canary changes diff keep kind knowncanary mask offset role sort targetbase"
                            + " togroup tonamespace type validate value wait why zone")
                    .split(" ", -1)));

    private UnknownInput() {}

    /** Warns of parameters that no route takes. Refuses one that was meant to select another namespace or group. */
    static void checkAnyRequest(WebRequest request) {
        for (Map.Entry<String, String> field : request.query().all()) {
            String name = RegistryJson.excerpt(field.getKey());
            String lowerCase = name.toLowerCase(Locale.ROOT);
            if (PARAMETERS.contains(lowerCase)) {
                continue;
            }
            // In Nacos, namespaceName is a display name and selects nothing.
            if (!lowerCase.equals("namespacename")
                    && NAMESPACE.stream().anyMatch(alias -> Spelling.resembles(name, alias))) {
                refuseMisspelling(request, field, "namespace", InstanceKey.DEFAULT_NAMESPACE);
            } else if (lowerCase.equals("groupname") || Spelling.editDistance(lowerCase, "group") <= 1) {
                refuseMisspelling(request, field, "group", InstanceKey.DEFAULT_GROUP);
            }
            request.warnings().add("unknown parameter '" + name + "' is ignored");
        }
    }

    private static void refuseMisspelling(
            WebRequest request, Map.Entry<String, String> field, String meant, String defaultValue) {
        boolean hasScope =
                request.path().startsWith("/registry/") || request.path().startsWith("/config/");
        if (hasScope
                && request.query().find(meant).isEmpty()
                && !field.getValue().isEmpty()
                && !field.getValue().equals(defaultValue)) {
            throw new WebException(
                    400,
                    "unknown parameter '" + RegistryJson.excerpt(field.getKey())
                            + "': ignoring it could change the result; use " + meant);
        }
    }

    /** Checks the query against the route's parameters, which are separated by spaces. */
    static void checkParameters(WebRequest request, String parameters) {
        List<String> known = List.of(parameters.split(" ", -1));
        for (Map.Entry<String, String> field : request.query().all()) {
            String name = field.getKey();
            String lowerCase = name.toLowerCase(Locale.ROOT);
            if (known.stream().noneMatch(name::equalsIgnoreCase)) {
                refuseOrWarn(
                        request,
                        "unknown parameter",
                        name,
                        known,
                        () -> isDefault(name, field.getValue())
                                || (known.contains("namespace") && repeatsNamespace(request, field)));
            } else if (!EnvironmentRoutes.LISTS.contains(lowerCase)
                    && !field.getValue().equals(request.query().get(name))) {
                refuseOrWarn(request, "second value of the parameter", name, known, () -> false);
            }
        }
    }

    static void checkFields(WebRequest request, ObjectNode json, List<String> known) {
        json.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                refuseOrWarn(
                        request,
                        "unknown field",
                        name,
                        known,
                        () -> json.path(name).isNull()
                                || isDefault(name, json.path(name).asText()));
            }
        });
    }

    private static boolean repeatsNamespace(WebRequest request, Map.Entry<String, String> field) {
        return field.getValue().equals(request.query().get("namespace"))
                && NAMESPACE.stream().anyMatch(alias -> Spelling.resembles(field.getKey(), alias));
    }

    /** Whether a switch asks for what happens anyway, as {@code dryRun=false} and {@code apply=true} do. */
    private static boolean isDefault(String name, String value) {
        return value.equalsIgnoreCase(String.valueOf(Spelling.resembles(name, "apply")));
    }

    private static void refuseOrWarn(
            WebRequest request, String kind, String name, List<String> known, BooleanSupplier isRedundant) {
        String excerpt = RegistryJson.excerpt(name);
        String problem = kind + " '" + excerpt + "'";
        // The last word says what a name such as targetNamespace or rollout_percent is.
        String lastWord = excerpt.replaceFirst("^.*(?:[-_.;]|[a-z](?=[A-Z]))", "");
        boolean isDecisive = DECISIVE.stream().anyMatch(lastWord::equalsIgnoreCase)
                || Stream.concat(DECISIVE.stream(), CONTENT.stream().filter(known::contains))
                        .anyMatch(decisive -> Spelling.resembles(excerpt, decisive));
        if (isDecisive && !isRedundant.getAsBoolean()) {
            throw new WebException(
                    400, problem + ": ignoring it could change the result; use only " + String.join(", ", known));
        }
        request.warnings().add(problem + " is ignored");
    }
}
