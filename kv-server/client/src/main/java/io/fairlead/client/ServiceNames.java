package io.fairlead.client;

import com.grack.nanojson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The names of the services in one namespace and group. <b>Threads:</b> any. */
final class ServiceNames implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadClient.class);
    private static final long REFRESH_MILLIS = 5_000;

    private final Members members;
    private final View view;
    private final String namespace;
    private final String group;
    private final Worker worker = new Worker("services");
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private volatile List<String> listed = List.of();
    private volatile int version;

    ServiceNames(Members members, View view, String namespace, String group) {
        this.members = members;
        this.view = view;
        this.namespace = namespace;
        this.group = group;
    }

    /** See {@link FairleadClient#serviceNames}. */
    List<String> request() {
        String path = "/registry/v1/services?namespace=" + Members.encode(namespace);
        try {
            listed = members.call(Members.Request.json("list", "GET", path, ""), (response, member) -> parse(response));
        } catch (FairleadException e) {
            List<String> seen =
                    current().isEmpty() ? followed(service -> true).sorted().toList() : current();
            if (seen.isEmpty()) {
                throw e.withContext("cannot list the services");
            }
            return seen;
        }
        return current();
    }

    private List<String> parse(Response response) throws IOException {
        List<String> names = new ArrayList<>();
        StringBuilder state = new StringBuilder();
        JsonObject list = Json.parse(response.expect(200, "application/json").text());
        for (JsonObject service : Json.objects(list, "services")) {
            if (group.equals(service.getString("group"))) {
                names.add(Json.string(service, "service"));
                state.append(service);
            }
        }
        version = state.toString().hashCode();
        return names;
    }

    int version() {
        return version;
    }

    /** See {@link FairleadClient#knownServiceNames}. */
    List<String> known() {
        if (!isRefreshing.getAndSet(true)) {
            worker.execute(this::refresh);
        }
        return current();
    }

    private void refresh() {
        try {
            List<String> unused = request();
        } catch (FairleadException e) {
            LOG.debug("keeping the known service names: {}", e.getMessage());
        } finally {
            var unused = worker.schedule(REFRESH_MILLIS, this::refresh);
        }
    }

    /** Includes the view, which has the instances that a cluster has lost. */
    private List<String> current() {
        List<String> names = listed;
        Stream<String> others = followed(service -> !service.all().isEmpty())
                .filter(name -> names.stream().noneMatch(name::equalsIgnoreCase));
        return Stream.concat(names.stream(), others).sorted().toList();
    }

    private Stream<String> followed(Predicate<ServiceState> condition) {
        return view.snapshot().services.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(entry -> entry.getKey().name())
                .filter(name ->
                        name.namespace().equals(namespace) && name.group().equals(group))
                .map(Name::name);
    }

    @Override
    public void close() {
        worker.close();
    }
}
