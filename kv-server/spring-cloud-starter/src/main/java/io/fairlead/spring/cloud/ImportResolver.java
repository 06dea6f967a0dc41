package io.fairlead.spring.cloud;

import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Resolves {@code spring.config.import=fairlead:}, after the profiles are known. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ImportResolver implements ConfigDataLocationResolver<ImportLocation> {
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportLocation.PREFIX) || LocalConfiguration.skips(location);
    }

    @Override
    public List<ImportLocation> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ImportLocation> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        if (LocalConfiguration.skips(location)) {
            return List.of(ImportLocation.skipped(location));
        }
        Binder binder = LocalConfiguration.complete(context.getBinder(), profiles);
        return List.of(
                new ImportLocation(location, FairleadCloudProperties.bind(binder), binder, profiles.getAccepted()));
    }
}
