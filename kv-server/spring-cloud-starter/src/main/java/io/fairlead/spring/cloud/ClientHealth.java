package io.fairlead.spring.cloud;

import io.fairlead.client.ClientStatus;
import io.fairlead.client.FairleadClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;

/**
 * The result of the health indicator. Its status is {@code STALE} and never {@code DOWN}: Spring leaves an unknown status
 * out of the overall one, so an outage of the cluster does not get the application restarted.
 */
record ClientHealth(String status, Map<String, Object> details) {
    static ClientHealth of(
            FairleadClient client,
            ObjectProvider<AutoRegistration> registry,
            ObjectProvider<ConfigRefresher> refresher) {
        ClientStatus view = client.status();
        Optional<String> unregistered =
                registry.stream().flatMap(own -> own.problem().stream()).findFirst();
        Optional<String> rejected =
                refresher.stream().flatMap(own -> own.problem().stream()).findFirst();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("revision", client.snapshot().revision());
        ClientFactory.given(view.member()).ifPresent(member -> details.put("member", member));
        view.staleSince().ifPresent(since -> details.put("staleSince", since.toString()));
        ClientFactory.given(view.problem()).ifPresent(problem -> details.put("problem", problem));
        unregistered.ifPresent(problem -> details.put("registration", problem));
        rejected.ifPresent(problem -> details.put("configuration", problem));
        return new ClientHealth(
                view.isStale() || unregistered.isPresent() || rejected.isPresent() ? "STALE" : "UP", details);
    }
}
