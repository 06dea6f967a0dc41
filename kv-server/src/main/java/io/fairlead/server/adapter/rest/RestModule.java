package io.fairlead.server.adapter.rest;

import io.fairlead.server.adapter.shared.TrustedProxiesOption;
import io.fairlead.server.adapter.shared.UnreachedCallers;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.api.http.SessionCookie;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.observability.metrics.FleetMetrics;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.configcenter.DocumentCatalog;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.environment.DocumentTransfer;
import io.fairlead.server.service.environment.NamespaceStore;
import io.fairlead.server.service.release.ReleaseService;
import io.fairlead.server.service.review.ChangeRequests;
import io.fairlead.server.service.sso.SsoOption;
import io.fairlead.server.service.webhook.WebhookLimits;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The native HTTP API: registry, configuration, releases, cluster status, and its OpenAPI description. */
public final class RestModule implements AdapterModule {
    /** Applies to several adapters, which get its value from the replica. */
    public static final Option MAX_STALENESS = Option.of(
            "config-max-staleness",
            ValueType.DURATION,
            "0",
            "When no quorum is reachable, serve documents to Spring Cloud Config and Nacos clients from this member's"
                    + " data, until it is this old. Such responses are marked with their age. 0 fails these reads.");

    /** Applies to all adapters, through the replica. */
    public static final Option TOKEN_MAX_STALENESS = Option.of(
            "api-token-max-staleness",
            ValueType.DURATION,
            "0",
            "Refuse local and stale reads with API tokens after this long without a quorum, because the member does not"
                    + " learn of revocations. At least 3s, or 0 for no limit.");

    @Override
    public List<Option> options() {
        return Stream.concat(
                        Stream.of(
                                TrustedProxiesOption.OPTION,
                                MAX_STALENESS,
                                TOKEN_MAX_STALENESS,
                                WebhookRoutes.CONSOLE_URL,
                                SessionRoutes.TTL,
                                SessionCookie.DOMAIN),
                        Stream.of(SsoOption.values()))
                .toList();
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        TrustedProxiesOption.validate(values, problems);
        SessionRoutes.validate(values, problems);
        WebhookRoutes.validate(values, problems);
        Duration tokenAge = values.duration(TOKEN_MAX_STALENESS);
        if (!tokenAge.isZero() && tokenAge.toSeconds() < 3) {
            problems.add("--api-token-max-staleness must be at least 3s, or 0 for no limit");
        }
        SsoOption.validate(values, problems);
    }

    @Override
    public List<LimitGroup> limits() {
        return List.of(RestLimits.GROUP, WebhookLimits.GROUP);
    }

    @Override
    public Protocol protocol() {
        return Protocol.HTTP;
    }

    @Override
    public void start(AdapterContext context) {
        WebRoutes routes = context.routes().checkedBy(UnknownInput::checkAnyRequest);
        new RegistryRoutes(context.registry(), context.replica(), UnreachedCallers.in(context)).addTo(routes);
        new PrometheusRoutes(context.registry()).addTo(routes);
        new ConfigRoutes(context.configCenter(), context.replica()).addTo(routes);
        ReleaseService releases = new ReleaseService(context.replica(), context.registry(), context.configCenter());
        new EnvironmentRoutes(
                        new DocumentTransfer(context.replica(), context.configCenter(), releases, context.keyFile()),
                        new DocumentScanner(context.replica()))
                .addTo(routes);
        new NamespaceRoutes(
                        new NamespaceStore(context.replica(), context.configCenter()),
                        context.replica().memory())
                .addTo(routes);
        new QuotaRoutes(context.replica()).addTo(routes);
        new WebhookRoutes(context).addTo(routes);
        new ReleaseRoutes(releases, context.configCenter(), context.replica()).addTo(routes);
        ChangeRequests requests = new ChangeRequests(context.replica(), context.configCenter(), releases);
        new ChangeRequestRoutes(requests, context.replica()).addTo(routes);
        new PendingReviewRoutes(requests).addTo(routes);
        ChangeFeed changes = new ChangeFeed(context.replica());
        new DocumentChangeRoutes(
                        context.configCenter(),
                        changes,
                        context.registry(),
                        context.replica().memory())
                .addTo(routes);
        FleetMetrics.register(
                context.metrics(),
                context.registry(),
                changes,
                context.replica().subscribers());
        new DocumentSummaryRoutes(
                        new DocumentCatalog(context.replica()),
                        context.replica().memory())
                .addTo(routes);
        new HistoryRoutes(context.replica(), context.registry()).addTo(routes);
        new SubscriptionRoutes(context).addTo(routes);
        ClusterRoutes.add(
                routes,
                context.peerHandler(),
                context.replica(),
                context.peers(),
                context.stats(),
                context.configCenter());
        new AccessRoutes(
                        context.replica(),
                        context.authenticator(),
                        context.clock(),
                        context.config().clients().consul().keyPrefix())
                .addTo(routes);
        SessionRoutes sessionRoutes = new SessionRoutes(context);
        sessionRoutes.addTo(routes);
        OidcRoutes oidcRoutes = new OidcRoutes(context, sessionRoutes);
        oidcRoutes.addTo(routes);
        new GroupRoutes(context.replica(), context.clock(), oidcRoutes::isRefreshable).addTo(routes);
        new NamespaceAccessRoutes(context.replica(), context.clock()).addTo(routes);
        OpenApiRoutes.addTo(routes);
    }
}
