package io.fairlead.cli.kvctl.client;

import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** Notes when the body of one response last grew, because the JDK's timeout ends with the headers. <b>Threads:</b> any. */
final class BodyProgress implements BodyHandler<String> {
    private final BodyHandler<String> handler;
    private volatile OptionalLong lastNanos = OptionalLong.empty();

    BodyProgress(BodyHandler<String> handler) {
        this.handler = handler;
    }

    boolean hasStalledFor(Duration limit) {
        return lastNanos.stream().anyMatch(last -> System.nanoTime() - last >= limit.toNanos());
    }

    @Override
    public BodySubscriber<String> apply(ResponseInfo headers) {
        lastNanos = OptionalLong.of(System.nanoTime());
        BodySubscriber<String> body = handler.apply(headers);
        return new BodySubscriber<>() {
            @Override
            public void onNext(List<ByteBuffer> data) {
                lastNanos = OptionalLong.of(System.nanoTime());
                body.onNext(data);
            }

            @Override
            public CompletionStage<String> getBody() {
                return body.getBody();
            }

            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                body.onSubscribe(subscription);
            }

            @Override
            public void onError(Throwable failure) {
                body.onError(failure);
            }

            @Override
            public void onComplete() {
                body.onComplete();
            }
        };
    }
}
