package io.fairlead.server.adapter.xds;

import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.limits.LimitGroup;
import java.util.List;

/** The xDS API for Envoy and gRPC clients. */
public final class XdsModule implements AdapterModule {
    @Override
    public List<LimitGroup> limits() {
        return List.of(XdsLimits.GROUP);
    }

    @Override
    public void start(AdapterContext context) {
        new XdsAdapter(context.replica(), context.registry(), context.worker()).addTo(context.rpcs());
    }
}
