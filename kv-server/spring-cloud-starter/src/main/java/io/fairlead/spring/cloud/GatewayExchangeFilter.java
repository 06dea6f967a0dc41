package io.fairlead.spring.cloud;

import java.net.InetSocketAddress;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

/** Gives the load balancer what a WebFlux gateway does not: the client's address, and the end of canceled calls. */
final class GatewayExchangeFilter implements WebFilter {
    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        InetSocketAddress source = exchange.getRequest().getRemoteAddress();
        if (source != null) {
            String host = source.getHostString();
            exchange.getAttributes()
                    .put(
                            FairleadLoadBalancer.SOURCE_ATTRIBUTE,
                            (host.contains(":") ? "[" + host + "]" : host) + ":" + source.getPort());
        }
        BalancedCall.Group calls = new BalancedCall.Group(new ConcurrentLinkedQueue<>());
        exchange.getAttributes().put(BalancedCall.Group.ATTRIBUTE, calls);
        return chain.filter(exchange).doFinally(signal -> {
            // A client that closes a stream or a WebSocket has had its response.
            boolean wasServed =
                    signal == SignalType.CANCEL && exchange.getResponse().isCommitted();
            calls.members().forEach(call -> call.abandon(wasServed));
        });
    }
}
