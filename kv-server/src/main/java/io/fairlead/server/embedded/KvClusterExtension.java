package io.fairlead.server.embedded;

import java.net.URI;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** The JUnit extension that implements {@link KvCluster}. */
final class KvClusterExtension implements BeforeAllCallback, AfterEachCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(KvClusterExtension.class);

    /** JUnit closes this after the last test of the class. Before 5.13, it closes only a {@code CloseableResource}. */
    @SuppressWarnings("deprecation")
    private record Started(EmbeddedKv cluster) implements AutoCloseable, Store.CloseableResource {
        @Override
        public void close() {
            System.clearProperty(KvCluster.ENDPOINTS_PROPERTY);
            cluster.close();
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        KvCluster wanted = AnnotationSupport.findAnnotation(context.getRequiredTestClass(), KvCluster.class)
                .orElseThrow();
        context.getStore(NAMESPACE)
                .put(
                        EmbeddedKv.class,
                        new Started(EmbeddedKv.builder()
                                .members(wanted.members())
                                .options(wanted.options())
                                .start()));
        System.setProperty(
                KvCluster.ENDPOINTS_PROPERTY,
                cluster(context).endpoints().stream().map(URI::toString).collect(Collectors.joining(",")));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        cluster(context).heal();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == EmbeddedKv.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    private static EmbeddedKv cluster(ExtensionContext context) {
        return Objects.requireNonNull(context.getStore(NAMESPACE).get(EmbeddedKv.class, Started.class))
                .cluster();
    }
}
