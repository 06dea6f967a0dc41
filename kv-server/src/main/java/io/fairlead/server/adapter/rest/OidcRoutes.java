package io.fairlead.server.adapter.rest;

import static io.fairlead.server.adapter.rest.SessionRoutes.respond;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Empty;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.observability.metrics.SsoMetrics;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ForwardingCaller;
import io.fairlead.server.service.sso.FailedChecks;
import io.fairlead.server.service.sso.SingleSignOn;
import io.fairlead.server.service.sso.SsoOption;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The routes that start a session through the identity provider. */
final class OidcRoutes {
    private static final String ROOT = "/auth/v1/oidc";

    private final AdapterContext context;
    private final SessionRoutes sessions;
    private final RequestBodies bodies;
    private final @Nullable SingleSignOn configured;

    OidcRoutes(AdapterContext context, SessionRoutes sessions) {
        this.context = context;
        this.sessions = sessions;
        bodies = new RequestBodies(context.replica());
        FailedChecks failures = new FailedChecks(context.replica(), context.clock());
        SsoMetrics.register(context.metrics(), failures);
        context.stats().include(failures);
        configured = context.options().text(SsoOption.ISSUER).isEmpty()
                ? null
                : new SingleSignOn(context.options(), context.replica(), context.jobs(), failures, context.clock());
        if (configured != null) {
            context.host().beforeShutdown(configured::close);
        }
    }

    void addTo(WebRoutes routes) {
        routes.forEverybody()
                .add("GET", ROOT, request -> settings().toFuture())
                .add("POST", ROOT + "/start", this::start)
                .add("POST", ROOT + "/finish", this::finish)
                .add("POST", ROOT + "/device", this::startDevice)
                .add("POST", ROOT + "/device/poll", this::pollDevice);
    }

    boolean isRefreshable(ExternalIdentity person) {
        return configured != null && configured.isRefreshable(person);
    }

    private SingleSignOn sso() {
        if (configured == null) {
            throw new WebException(
                    409, "single sign-on is not configured (--oidc-issuer); sign in with a password: kvctl login NAME");
        }
        return configured;
    }

    private WebResponse settings() {
        return respond(RegistryJson.object()
                .put("enabled", configured != null)
                .put("redirectUrl", context.options().text(SsoOption.REDIRECT_URL)));
    }

    private CompletionStage<WebResponse> start(WebRequest request) {
        return bodies.parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, List.of("secret", "consoleUrl"));
            return sso().startBrowser(request.caller(), text(body, "secret"), text(body, "consoleUrl"))
                    .thenApply(url -> respond(RegistryJson.object().put("url", url.toString())));
        });
    }

    private CompletionStage<WebResponse> finish(WebRequest request) {
        return bodies.parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, List.of("secret", "consoleUrl", "response"));
            return openSession(
                    request,
                    sso().finishBrowser(
                                    request.caller(),
                                    text(body, "secret"),
                                    text(body, "consoleUrl"),
                                    text(body, "response")));
        });
    }

    private CompletionStage<WebResponse> startDevice(WebRequest request) {
        return sso().startDevice(request.caller())
                .thenApply(prompt -> respond(RegistryJson.object()
                        .put("deviceCode", prompt.deviceCode())
                        .put("userCode", prompt.userCode())
                        .put("url", prompt.page().toString())
                        .put("expiresSeconds", prompt.expiresSeconds())
                        .put("intervalSeconds", prompt.intervalSeconds())));
    }

    private CompletionStage<WebResponse> pollDevice(WebRequest request) {
        return bodies.parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, List.of("deviceCode"));
            CompletionStage<SingleSignOn.Poll> poll = sso().pollDevice(request.caller(), text(body, "deviceCode"));
            return poll.handle((result, failure) ->
                            failure == null && result.user().isEmpty()
                                    ? respond(RegistryJson.object().put("state", result.pending()))
                                            .toFuture()
                                    : openSession(request, poll.thenApply(SingleSignOn.Poll::user)))
                    .thenCompose(response -> response);
        });
    }

    /** The audit log records every attempt, and names the user of the new session. */
    private CompletionStage<WebResponse> openSession(WebRequest request, CompletionStage<String> user) {
        String value = ApiTokens.generate();
        Caller signedIn = new ForwardingCaller(request.caller()) {
            @Override
            public String token() {
                return value;
            }
        };
        return context.replica()
                .auditWrite(
                        signedIn,
                        Empty.getDefaultInstance(),
                        user.thenCompose(name -> sessions.sessions().open(request.caller(), name, value)))
                .thenApply(session -> sessions.signedIn(request, session, value));
    }

    private static String text(ObjectNode body, String name) {
        String text = body.path(name).textValue();
        if (text == null || text.isBlank()) {
            throw new WebException(400, "'" + name + "' must be a string that is not empty");
        }
        return text;
    }
}
