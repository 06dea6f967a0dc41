package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports a failed start with its cause and the property to check, instead of a stack trace. */
final class FairleadFailureAnalyzer extends AbstractFailureAnalyzer<FairleadException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, FairleadException cause) {
        String action = switch (cause.reason()) {
            case UNAVAILABLE -> "Check spring.cloud.fairlead.endpoints, and that the cluster is running.";
            case UNAUTHENTICATED -> "Check spring.cloud.fairlead.token, .token-file, or .username and .password.";
            case PERMISSION_DENIED ->
                "Registration needs write access to the service; an import needs read access to the document."
                        + " Grant it with 'kvctl role grant', or use another token.";
            case NOT_FOUND ->
                "Check the name in spring.config.import, and spring.cloud.fairlead.namespace and .group. To start"
                        + " without the document, put 'optional:' before its location.";
            case NO_INSTANCE -> "Start an instance of the service.";
            case INVALID -> "Check the properties below spring.cloud.fairlead.";
        };
        return new FailureAnalysis(String.valueOf(cause.getMessage()), action, cause);
    }
}
