package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadException;
import io.fairlead.client.Instance;
import io.fairlead.client.LoadBalancer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Mono;

/** Lets the client's load balancer choose for Spring Cloud LoadBalancer, and tells it how the calls end. */
final class FairleadLoadBalancer
        implements ReactorServiceInstanceLoadBalancer, LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    /** The attribute of a gateway's request that has the address of its client. */
    static final String SOURCE_ATTRIBUTE = FairleadLoadBalancer.class.getName() + ".source";

    private static final Logger LOG = LoggerFactory.getLogger(FairleadLoadBalancer.class);

    private final String service;
    private final BalancerSettings settings;
    private final ObjectProvider<ServiceInstanceListSupplier> supplierProvider;
    private final String ownAddress;
    private volatile @Nullable ServiceInstanceListSupplier supplier;
    private volatile Built built;

    private record Built(BalancerSettings.OfService settings, LoadBalancer balancer) {}

    FairleadLoadBalancer(
            String service,
            BalancerSettings settings,
            ObjectProvider<ServiceInstanceListSupplier> supplier,
            String ownAddress) {
        this.service = service;
        this.settings = settings;
        this.supplierProvider = supplier;
        this.ownAddress = ownAddress;
        this.built = build(settings.of(service));
    }

    private Built build(BalancerSettings.OfService wanted) {
        return new Built(wanted, settings.build(service, wanted));
    }

    @Override
    @SuppressWarnings("rawtypes")
    public Mono<Response<ServiceInstance>> choose(Request request) {
        BalancerSettings.OfService wanted = settings.of(service);
        if (!wanted.equals(built.settings)) {
            built = build(wanted);
        }
        ServiceInstanceListSupplier known = supplier;
        ServiceInstanceListSupplier source = known != null ? known : supplierProvider.getObject();
        supplier = source;
        AtomicReference<Response<ServiceInstance>> chosen = new AtomicReference<>();
        return source.get(request)
                .next()
                .map(instances -> {
                    Response<ServiceInstance> response = choose(instances, sourceOf(request));
                    if (response.getServer() != null && source instanceof SelectedInstanceCallback callback) {
                        callback.selectedServiceInstance(response.getServer());
                    }
                    chosen.set(response);
                    return response;
                })
                // WebClient's filters make the call in a flatMap, which passes a cancellation on to its source.
                .doOnCancel(() -> {
                    if (chosen.get() instanceof BalancedCall call) {
                        call.abandon(false);
                    }
                });
    }

    private Response<ServiceInstance> choose(List<ServiceInstance> instances, String source) {
        List<Instance> candidates =
                instances.stream().map(FairleadLoadBalancer::unwrap).toList();
        try {
            LoadBalancer balancer = built.balancer;
            Instance instance = balancer.chooseFrom(candidates, source);
            return new BalancedCall(instances.get(candidates.indexOf(instance)), balancer, instance);
        } catch (FairleadException e) {
            LOG.warn("{}", e.getMessage());
            return new EmptyResponse();
        }
    }

    /** The application may have further discovery clients, such as one with fixed addresses. */
    private static Instance unwrap(ServiceInstance instance) {
        if (instance instanceof FairleadServiceInstance own) {
            return own.instance();
        }
        Map<String, String> metadata = new HashMap<>(Objects.requireNonNullElse(instance.getMetadata(), Map.of()));
        metadata.values().removeIf(Objects::isNull);
        return new Instance(
                instance.getHost() + ":" + instance.getPort(),
                instance.getHost(),
                instance.getPort(),
                0,
                "UP",
                1,
                metadata.getOrDefault("zone", ""),
                metadata,
                0);
    }

    /** The client that a call is made for: as a proxy or this gateway names it, or else this application itself. */
    private String sourceOf(@Nullable Request<?> request) {
        RequestData data = request != null && request.getContext() instanceof RequestDataContext context
                ? context.getClientRequest()
                : null;
        if (data == null) {
            return ownAddress;
        }
        return Optional.ofNullable(data.getHeaders())
                .flatMap(headers -> ClientFactory.given(headers.getFirst("X-Forwarded-For")))
                .flatMap(header -> ClientFactory.given(header.split(",", 2)[0].strip()))
                .or(() -> Optional.ofNullable(data.getAttributes())
                        .map(attributes -> attributes.get(SOURCE_ATTRIBUTE))
                        .map(String::valueOf))
                .orElse(ownAddress);
    }

    @Override
    public void onStart(Request<Object> request) {
        // No instance has been chosen yet.
    }

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
        if (response.getServer() != null) {
            built.balancer.started(unwrap(response.getServer()));
        }
        if (response instanceof BalancedCall call) {
            call.setInFlight(true);
            if (request.getContext() instanceof RequestDataContext context
                    && context.getClientRequest() != null
                    && context.getClientRequest().getAttributes() != null
                    && context.getClientRequest().getAttributes().get(BalancedCall.Group.ATTRIBUTE)
                            instanceof BalancedCall.Group group) {
                group.members().add(call);
            }
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
        Response<ServiceInstance> chosen = completion.getLoadBalancerResponse();
        if (chosen == null || chosen.getServer() == null) {
            return;
        }
        if (chosen instanceof BalancedCall call) {
            call.setInFlight(false);
        }
        boolean isServerError = completion.getClientResponse() instanceof ResponseData response
                && response.getHttpStatus() != null
                && response.getHttpStatus().is5xxServerError();
        if (completion.status() == CompletionContext.Status.FAILED || isServerError) {
            built.balancer.failed(unwrap(chosen.getServer()), completion.getThrowable());
        } else {
            built.balancer.succeeded(unwrap(chosen.getServer()));
        }
    }
}
