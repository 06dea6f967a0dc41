package io.fairlead.chaos.registry;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceStatus;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sets and undoes an operator's settings for one instance, and checks that every committed record of it shows them. */
final class OperatorSettings {
    private static final double WEIGHT = 7;

    private enum Setting {
        STATUS,
        DRAIN,
        WEIGHT,
        METADATA;

        boolean isSetInInstanceRecord(Instance record) {
            return switch (this) {
                case STATUS -> record.override() == InstanceStatus.OUT_OF_SERVICE;
                case DRAIN -> record.status() == InstanceStatus.DRAINING;
                case WEIGHT -> record.weight() == OperatorSettings.WEIGHT;
                case METADATA -> record.metadata().containsKey("canary");
            };
        }
    }

    private final ClientContext clients;
    private final Api.Identity identity;

    /**
     * The expected state of each operator setting. A setting is absent while a change is in flight or has an unknown
     * outcome.
     */
    private final Map<Setting, Boolean> expected = new EnumMap<>(Setting.class);

    private final Set<Setting> changing = EnumSet.noneOf(Setting.class);
    private final Set<Setting> abandoned = EnumSet.noneOf(Setting.class);
    private boolean isDeregistering;
    private boolean deregistrationClears;

    OperatorSettings(ClientContext clients, Api.Identity identity) {
        this.clients = clients;
        this.identity = identity;
        EnumSet.allOf(Setting.class).forEach(setting -> expected.put(setting, false));
    }

    /** Sets or undoes a random setting, through a random API that supports it. */
    void toggleRandomSetting(Randomness random) {
        Setting setting = random.pick(List.of(Setting.values()));
        Boolean wasSet = isDeregistering ? null : expected.remove(setting);
        if (wasSet == null) {
            return;
        }
        changing.add(setting);
        clients.calls().send(random.pick(wasSet ? requestsToUndo(setting) : requestsToSet(setting)), response -> {
            changing.remove(setting);
            if (response.isOutcomeUnknown()) {
                abandoned.add(setting);
            } else if (!abandoned.contains(setting)) {
                expected.put(setting, response.isOk() != wasSet);
                checkRecordHasExpectedSettings(clients.instanceTracker().committedRecord(identity.id()));
            }
        });
    }

    private List<Request> requestsToSet(Setting setting) {
        String nacos = Api.NACOS_INSTANCE + identity.nacosQuery();
        return switch (setting) {
            case STATUS ->
                List.of(
                        new Request("PUT", identity.nativePath() + "/status?value=OUT_OF_SERVICE"),
                        new Request("PUT", identity.eurekaPath() + "/status?value=OUT_OF_SERVICE"),
                        new Request("PUT", nacos + "&enabled=false"));
            case DRAIN -> List.of(new Request("POST", identity.nativePath() + "/drain"));
            case WEIGHT ->
                List.of(
                        new Request("PATCH", identity.nativePath(), "{'weight':" + WEIGHT + "}"),
                        new Request("PUT", nacos + "&weight=" + WEIGHT));
            case METADATA ->
                List.of(
                        new Request("PATCH", identity.nativePath(), "{'metadata':{'canary':'yes'}}"),
                        new Request("PUT", identity.eurekaPath() + "/metadata?canary=yes"));
        };
    }

    private List<Request> requestsToUndo(Setting setting) {
        return List.of(
                switch (setting) {
                    case STATUS -> new Request("DELETE", identity.nativePath() + "/status");
                    case DRAIN -> new Request("DELETE", identity.nativePath() + "/drain");
                    case WEIGHT -> new Request("DELETE", identity.nativePath() + "/overrides?field=weight");
                    case METADATA -> new Request("PATCH", identity.nativePath(), "{'metadata':{'canary':null}}");
                });
    }

    /** Suspends the checks until the instance's deregistration is acknowledged. */
    void onDeregistrationSent(boolean clearsSettings) {
        isDeregistering = true;
        deregistrationClears = clearsSettings;
        abandoned.addAll(changing);
    }

    void onDeregistered() {
        isDeregistering = false;
        if (deregistrationClears) {
            expected.replaceAll((setting, isSet) -> false);
        }
    }

    void checkRecordHasExpectedSettings(@Nullable Instance record) {
        if (record == null || isDeregistering) {
            return;
        }
        expected.forEach((setting, isSet) -> {
            if (setting.isSetInInstanceRecord(record) != isSet) {
                String description = isSet ? " has lost its " : " still has its undone ";
                clients.run().reportViolation(Rule.R5, identity.id() + description + setting);
            }
        });
    }
}
