package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.service.registry.Alias;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Instances grouped by application, the body of most Eureka responses. It is a view of a snapshot, not a copy.
 *
 * @param version changes whenever the response does
 * @param hash the instance counts by status, which clients use to detect missed changes
 * @param applications ordered by name
 */
record Applications(String version, String hash, List<Application> applications) {
    private static final String NO_VERSION = "-1";

    /** The instances of one application. */
    record Application(String name, Iterable<InstanceDelta> instances) {
        static Application of(Service service, Predicate<RegisteredInstance> filter) {
            return new Application(
                    service.name().toUpperCase(Locale.ROOT),
                    () -> service.instances().stream()
                            .filter(filter)
                            .map(one -> InstanceDelta.of(one, service.weights()))
                            .iterator());
        }

        /** Begins the application, and returns the step that writes one instance at a time. */
        BodySource.Step write(DocumentWriter out, Function<InstanceDelta, ObjectNode> toJson) throws IOException {
            out.beginObject("application");
            out.write("name", name);
            return out.writeList("instance", instances.iterator(), toJson::apply);
        }
    }

    /** The full registry. */
    static Applications all(RegistrySnapshot directory, RegistryScope scope) {
        return new Applications(
                version(directory), hash(visibleInstances(directory, scope)), select(directory, scope, any -> true));
    }

    /** A delta, with the hash of the full registry. */
    static Applications delta(RegistrySnapshot directory, RegistryScope scope, Collection<InstanceDelta> changes) {
        List<Application> changed = new ArrayList<>();
        changes.stream()
                .collect(Collectors.groupingBy(InstanceDelta::app, TreeMap::new, Collectors.toList()))
                .forEach((name, instances) -> changed.add(new Application(name, instances)));
        return new Applications(version(directory), hash(visibleInstances(directory, scope)), changed);
    }

    /** Returns a copy with a hash that no client computes, which makes clients fetch the full registry. */
    Applications withUnmatchedHash() {
        return new Applications(version, hash + "RESTORED_1_", applications);
    }

    /** The instances that match a filter. The result has no version. */
    static Applications matching(
            RegistrySnapshot directory, RegistryScope scope, Predicate<RegisteredInstance> filter) {
        return new Applications(
                NO_VERSION, hash(visibleInstances(directory, scope).filter(filter)), select(directory, scope, filter));
    }

    /** The instances of all applications. */
    List<RegisteredInstance> instances() {
        List<RegisteredInstance> all = new ArrayList<>();
        applications.forEach(application -> application.instances.forEach(one -> all.add(one.registered())));
        return all;
    }

    private static List<Application> select(
            RegistrySnapshot directory, RegistryScope scope, Predicate<RegisteredInstance> filter) {
        return visibleServices(directory, scope)
                .filter(service -> service.instances().stream().anyMatch(filter))
                .map(service -> Application.of(service, filter))
                .sorted(Comparator.comparing(Application::name))
                .toList();
    }

    private static String version(RegistrySnapshot directory) {
        return Long.toString(Math.max(1, directory.revision()));
    }

    /** All instances that are visible to the Eureka clients of a scope. */
    static Stream<RegisteredInstance> visibleInstances(RegistrySnapshot directory, RegistryScope scope) {
        return visibleServices(directory, scope).flatMap(service -> service.instances().stream());
    }

    static Stream<Service> visibleServices(RegistrySnapshot directory, RegistryScope scope) {
        return directory
                .unsortedServices()
                .filter(service -> scope.contains(service.key()))
                .filter(service -> !isMistakenForAnother(service.key().service(), directory, scope));
    }

    /** Clients would add the instances of such a service to those of the other. */
    private static boolean isMistakenForAnother(String name, RegistrySnapshot directory, RegistryScope scope) {
        String folded = Alias.folded(name);
        return !folded.equals(name) && directory.find(scope.service(folded)) != null;
    }

    private static String hash(Stream<RegisteredInstance> instances) {
        Map<String, Long> counts = instances
                .map(one -> InstanceInfoJson.status(one.instance()))
                .collect(Collectors.groupingBy(InstanceStatus::name, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .map(each -> each.getKey() + "_" + each.getValue() + "_")
                .collect(Collectors.joining());
    }

    /** Begins the document, and returns the step that writes one instance at a time. */
    BodySource.Step write(DocumentWriter out, Function<InstanceDelta, ObjectNode> toJson) throws IOException {
        out.beginObject("applications");
        out.write("versions__delta", version);
        out.write("apps__hashcode", hash);
        out.beginList("application");
        Iterator<Application> rest = applications.iterator();
        return new BodySource.Step() {
            private BodySource.Step current = () -> false;

            @Override
            public boolean writeNext() throws IOException {
                if (current.writeNext()) {
                    return true;
                }
                if (rest.hasNext()) {
                    current = rest.next().write(out, toJson);
                    return true;
                }
                out.endList();
                out.endObject();
                return false;
            }
        };
    }
}
