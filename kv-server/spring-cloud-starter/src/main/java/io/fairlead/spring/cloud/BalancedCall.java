package io.fairlead.spring.cloud;

import io.fairlead.client.Instance;
import io.fairlead.client.LoadBalancer;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;

/** A chosen instance. Spring does not report the end of a call that is canceled, as by Reactor's {@code timeout()}. */
final class BalancedCall extends DefaultResponse {
    private final LoadBalancer balancer;
    private final Instance instance;
    private final AtomicBoolean isInFlight = new AtomicBoolean();

    /** The calls that a gateway makes for one request. */
    record Group(Queue<BalancedCall> members) {
        static final String ATTRIBUTE = Group.class.getName();
    }

    BalancedCall(ServiceInstance server, LoadBalancer balancer, Instance instance) {
        super(server);
        this.balancer = balancer;
        this.instance = instance;
    }

    void setInFlight(boolean value) {
        isInFlight.set(value);
    }

    /** Ends the call, unless Spring has reported its end. */
    void abandon(boolean wasServed) {
        if (!isInFlight.getAndSet(false)) {
            return;
        }
        if (wasServed) {
            balancer.succeeded(instance);
        } else {
            balancer.failed(instance, new TimeoutException("canceled before the response"));
        }
    }
}
