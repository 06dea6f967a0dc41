package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.service.secrets.KeyFile;
import io.fairlead.server.service.secrets.SecretService;
import java.util.List;

/** The API of Spring Cloud Config. */
public final class SpringConfigModule implements AdapterModule {
    @Override
    public List<LimitGroup> limits() {
        return List.of(SpringLimits.GROUP);
    }

    @Override
    public List<Option> options() {
        return SecretOptions.ALL;
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        SecretOptions.validate(values, problems);
    }

    @Override
    public Protocol protocol() {
        return Protocol.SPRING_CONFIG;
    }

    @Override
    public void start(AdapterContext context) {
        KeyFile keyFile = context.keyFile();
        WebRoutes routes =
                context.routes().withStaleReads(context.replica().staleReads().defaultMaxAge());
        new SecretRoutes(new SecretService(context.replica(), context.configCenter(), keyFile)).addTo(routes);
        new SpringRoutes(context.configCenter(), context.replica(), keyFile).addTo(routes);
    }
}
