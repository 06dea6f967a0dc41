package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.configcenter.Document;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes the paged list of a document's clients from what the members report. */
final class ClientList {
    /** In the order of the list. */
    private static final List<String> STATES = List.of("outdated", "canary", "current");

    private static final Pattern PORT = Pattern.compile(":\\d+$");

    private ClientList() {}

    private record Client(String name, String address, String state, JsonNode read) {}

    static ObjectNode page(JsonNode reports, DocumentSnapshot document, ListQuery query) {
        // A client that has changed members is known to several, and its newest read applies.
        Map<List<String>, Client> clients = new HashMap<>();
        reports.path("readers")
                .valueStream()
                .sorted(Comparator.comparingLong(read -> read.path("atMillis").asLong()))
                .map(read -> new Client(
                        read.path("client").asText(),
                        read.path("address").asText(),
                        stateOf(read.path("version").asLong(), document.document()),
                        read))
                .filter(one -> query.matches(one.name, one.address))
                .forEach(one -> clients.put(List.of(one.name, one.address), one));
        Set<String> watching = reports.path("watchers")
                .valueStream()
                .map(one -> PORT.matcher(one.path("address").asText())
                        .replaceFirst("")
                        .replace("[", "")
                        .replace("]", ""))
                .collect(Collectors.toSet());
        Comparator<Client> order = Comparator.comparingInt((Client one) -> STATES.indexOf(one.state))
                .thenComparing(Client::name, ListQuery::compareNames)
                .thenComparing(Client::address);
        ObjectNode response = RegistryJson.object();
        ArrayNode page = response.putArray("clients");
        for (Client one : query.page(
                response,
                List.copyOf(clients.values()),
                STATES,
                (client, state) -> client.state.equals(state),
                order)) {
            page.add(((ObjectNode) one.read).put("state", one.state).put("watching", watching.contains(one.address)));
        }
        return response;
    }

    private static String stateOf(long version, @Nullable Document document) {
        if (document != null && document.current().number() == version) {
            return "current";
        }
        return document != null
                        && document.grayRelease()
                                .filter(gray -> gray.number() == version)
                                .isPresent()
                ? "canary"
                : "outdated";
    }
}
