package io.fairlead.server.adapter.etcd.conformance;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/** Adds the server's name to a test failure, because reports show only the index of the parameter. */
final class ServerNameFailureHandler implements TestExecutionExceptionHandler {
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        if (failure instanceof TestAbortedException) {
            throw failure;
        }
        Endpoint etcd = ((ConformanceTest) context.getRequiredTestInstance()).etcd;
        AssertionError named = new AssertionError("at " + etcd + ": " + failure.getMessage(), failure);
        named.setStackTrace(failure.getStackTrace());
        throw named;
    }
}
