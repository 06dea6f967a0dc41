package io.fairlead.server.service.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.service.healthcheck.FilteredHttpClient;
import io.fairlead.server.service.registry.CheckTarget;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Makes one attempt to deliver an event. <b>Threads:</b> any. */
record ReceiverClient(FilteredHttpClient http, Clock clock) {
    private static final int MAX_ERROR_LENGTH = 300;

    /** {@code error} is empty if the event was acknowledged; {@code retryAfterSeconds} is 0 unless the receiver states it. */
    record Outcome(String error, long retryAfterSeconds) {}

    /** The stage does not fail. */
    CompletionStage<Outcome> send(Webhook hook, AllowedHosts hosts, WebhookEvent event) {
        CheckTarget target = hook.target();
        Optional<String> refusal = hosts.refusal(target);
        if (refusal.isPresent()) {
            return completedFuture(new Outcome(refusal.get(), 0));
        }
        long millis = clock.millis();
        PayloadFormat format = hook.format();
        String body = format.body(event, hook.botSecret(), millis);
        Map<String, String> headers = new HashMap<>();
        headers.put("Content-Type", "application/json; charset=utf-8");
        headers.put("Accept", "*/*");
        headers.put("User-Agent", "Fairlead-Webhook");
        headers.put("webhook-id", event.id());
        headers.put("webhook-timestamp", Long.toString(millis / 1000));
        headers.put("webhook-signature", Signatures.standard(hook.secret(), event.id(), millis / 1000, body));
        if (!target.userInfo().isEmpty()) {
            headers.put(
                    "Authorization",
                    BasicAuthenticator.basicHeader(
                            target.userInfo() + (target.userInfo().contains(":") ? "" : ":")));
        }
        FilteredHttpClient.Post post = new FilteredHttpClient.Post(
                new CheckTarget(
                        target.isHttps(),
                        "",
                        target.host(),
                        target.port(),
                        format.path(target.path(), hook.botSecret(), millis)),
                hook.ca(),
                headers,
                body,
                format.reportsErrorsInBody());
        return http.post(hook.id(), post, Duration.ofSeconds(WebhookLimits.ATTEMPT_SECONDS.max()))
                .thenApply(response -> outcomeOf(format, response))
                .exceptionally(failure -> {
                    String error = FilteredHttpClient.describe(failure);
                    if (error.equals(FilteredHttpClient.TIMED_OUT)) {
                        WebhookLimits.ATTEMPT_SECONDS.count();
                    }
                    return new Outcome(error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)), 0);
                });
    }

    private static Outcome outcomeOf(PayloadFormat format, FilteredHttpClient.Response response) {
        int status = response.status();
        String error = status / 100 == 2
                ? format.errorIn(response.body())
                : "HTTP status " + status + (status / 100 == 3 ? "; redirects are not followed" : "");
        return new Outcome(
                error, response.retryAfter().matches("\\d{1,9}") ? Long.parseLong(response.retryAfter()) : 0);
    }
}
