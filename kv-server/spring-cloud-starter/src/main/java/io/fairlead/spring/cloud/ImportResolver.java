package io.fairlead.spring.cloud;

import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;

/** Resolves {@code spring.config.import=fairlead:}, after the profiles are known. */
final class ImportResolver implements ConfigDataLocationResolver<ImportLocation> {
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportLocation.PREFIX);
    }

    @Override
    public List<ImportLocation> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ImportLocation> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return List.of(new ImportLocation(
                location,
                FairleadCloudProperties.bind(context.getBinder()),
                context.getBinder(),
                profiles.getAccepted()));
    }
}
