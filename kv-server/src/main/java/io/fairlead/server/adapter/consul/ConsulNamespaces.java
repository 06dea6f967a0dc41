package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.adapter.shared.RequestScopes;
import io.fairlead.server.api.http.ScopePrefix;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Maps the namespaces of Consul Enterprise to registry scopes. A name is {@code NAMESPACE} or {@code NAMESPACE/GROUP},
 * and {@code default} stands for the default namespace. Keys and sessions have no namespaces.
 *
 * <p><b>Threads:</b> any.
 */
record ConsulNamespaces(Replica replica) {
    static final String FIELD = "Namespace";

    private static final String PARAMETER = "ns";
    private static final String HEADER = "X-Consul-Namespace";
    private static final String DEFAULT = "default";

    /** The fields whose objects can name the namespace of a registration. */
    private static final Set<String> NESTED = UnsupportedInput.normalized("Node Service Check Checks Definition");

    /** A name, and the part of the request that has it. */
    private record Mention(String kind, String source, String name) {
        String describe() {
            return "the " + kind + " \"" + source + "\" names \"" + name + "\"";
        }
    }

    /** The name of a scope in responses. */
    static String nameOf(RegistryScope scope) {
        String namespace = scope.namespace().equals(InstanceKey.DEFAULT_NAMESPACE) ? DEFAULT : scope.namespace();
        return scope.group().equals(InstanceKey.DEFAULT_GROUP) ? namespace : namespace + "/" + scope.group();
    }

    /** Refuses a request for keys or sessions that names a namespace, because its client expects them to be separate. */
    static void refuse(WebRequest request) {
        refuse(mentionsIn(request));
    }

    /** Refuses a key, a session or a list of them that names a namespace. */
    static void refuse(JsonBody body) {
        refuse(addMentions(body, new ArrayList<>()));
    }

    private static void refuse(List<Mention> mentions) {
        for (Mention mention : mentions) {
            if (!mention.name.equals(DEFAULT) && !mention.name.equals(InstanceKey.DEFAULT_NAMESPACE)) {
                throw new WebException(
                        400,
                        "Invalid " + mention.kind + ": \"" + mention.source
                                + "\" is not supported by Fairlead for keys and sessions, which all namespaces share;"
                                + " select the namespace of services with the path prefix /ns/NAMESPACE or the token");
            }
        }
    }

    /** The scope of a request that has no body. */
    RegistryScope of(WebRequest request) {
        return resolve(request, mentionsIn(request));
    }

    /** The scope of a request's body, or of one operation in it. */
    RegistryScope of(WebRequest request, JsonBody body) {
        return resolve(request, addMentions(body, mentionsIn(request)));
    }

    private static List<Mention> mentionsIn(WebRequest request) {
        List<Mention> mentions = new ArrayList<>();
        if (request.query().get(PARAMETER) != null) {
            for (Map.Entry<String, String> parameter : request.query().all()) {
                if (parameter.getKey().equals(PARAMETER)
                        && !parameter.getValue().isEmpty()) {
                    mentions.add(new Mention("query parameter", PARAMETER, parameter.getValue()));
                }
            }
        }
        request.headers().find(HEADER).ifPresent(name -> mentions.add(new Mention("header", HEADER, name)));
        return mentions;
    }

    private static List<Mention> addMentions(JsonBody body, List<Mention> mentions) {
        if (body.json().isArray()) {
            body.elements().forEach(element -> addMentions(element, mentions));
        }
        for (Map.Entry<String, JsonNode> field : body.json().properties()) {
            if (JsonBody.isSameName(field.getKey(), FIELD)) {
                String name = body.child(field.getValue()).text();
                if (!name.isEmpty()) {
                    mentions.add(new Mention("field", field.getKey(), name));
                }
            } else if (field.getValue().isContainerNode() && NESTED.contains(JsonBody.normalize(field.getKey()))) {
                addMentions(body.child(field.getValue()), mentions);
            }
        }
        return mentions;
    }

    private RegistryScope resolve(WebRequest request, List<Mention> mentions) {
        RegistryScope implied = RequestScopes.of(replica, request);
        if (mentions.isEmpty()) {
            return implied;
        }
        Mention first = mentions.get(0);
        RegistryScope scope = parse(first, implied);
        if (!scope.equals(implied) && request.parameters().containsKey(ScopePrefix.NAMESPACE)) {
            throw conflict("the path names \"" + nameOf(implied) + "\"", first);
        }
        for (Mention other : mentions.subList(1, mentions.size())) {
            if (!parse(other, implied).equals(scope)) {
                throw conflict(first.describe(), other);
            }
        }
        return scope;
    }

    /** Without a group, the namespace of the path or the token keeps the group that they select. */
    private static RegistryScope parse(Mention mention, RegistryScope implied) {
        if (mention.name.equals(nameOf(implied))) {
            return implied; // Clients send back what they have read, and a path can have names that this form cannot.
        }
        List<String> names = List.of(mention.name.split("/", -1));
        if (names.size() > 2 || names.contains("*")) {
            throw invalid(mention, "expected NAMESPACE or NAMESPACE/GROUP, without a wildcard");
        }
        String namespace = names.get(0).equals(DEFAULT) ? InstanceKey.DEFAULT_NAMESPACE : names.get(0);
        String defaultGroup = namespace.equals(implied.namespace()) ? implied.group() : InstanceKey.DEFAULT_GROUP;
        try {
            return RegistryScope.parse(namespace, names.size() == 2 ? names.get(1) : defaultGroup);
        } catch (IllegalArgumentException e) {
            throw invalid(mention, String.valueOf(e.getMessage()));
        }
    }

    private static WebException invalid(Mention mention, String reason) {
        return new WebException(400, "Invalid " + mention.kind + " \"" + mention.source + "\": " + reason);
    }

    private static WebException conflict(String first, Mention second) {
        return new WebException(400, "Conflicting namespaces: " + first + ", but " + second.describe());
    }
}
