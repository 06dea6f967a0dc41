package io.fairlead.server.adapter.etcd.conformance;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.EtcdProcess;
import io.fairlead.server.TestMember;
import io.grpc.StatusRuntimeException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;
import org.opentest4j.TestAbortedException;

/**
 * Provides the servers listed in the system property {@code endpoints}. By default, it starts a Fairlead member, and an
 * etcd if one is installed. All test classes share these servers.
 */
final class Endpoints implements ArgumentsProvider {
    private static final String CONFIGURED_ENDPOINTS = System.getProperty("endpoints", "");
    private static final Pattern HOST_AND_PORT = Pattern.compile("[^/]+:\\d+");

    @Override
    public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context) {
        return context
                .getStore(
                        ExtensionContext.StoreScope.LAUNCHER_SESSION,
                        ExtensionContext.Namespace.create(Endpoints.class))
                .computeIfAbsent(SharedServers.class)
                .endpoints()
                .stream()
                .map(Arguments::of);
    }

    /** The shared servers and connections, which are closed after the last test class. */
    static final class SharedServers implements AutoCloseable {
        private final Deque<Closeable> toClose = new ArrayDeque<>();
        private final List<Endpoint> endpoints = new ArrayList<>();
        private @Nullable AssertionError connectionError;

        SharedServers() throws Exception {
            if (CONFIGURED_ENDPOINTS.isEmpty()) {
                startServers();
                return;
            }
            for (String address : CONFIGURED_ENDPOINTS.split(",", -1)) {
                connect(address.replaceFirst("^http://", ""));
            }
            endpoints.forEach(endpoint -> endpoint.selectOtherMember(endpoints));
        }

        private void connect(String address) {
            if (!HOST_AND_PORT.matcher(address).matches()) {
                connectionError = new AssertionError("expected host:port without TLS, but got: " + address);
                return;
            }
            try {
                addEndpoint(address, address, Boolean.getBoolean("destructive"));
            } catch (StatusRuntimeException e) {
                Throwable reason = e.getCause() == null ? e : e.getCause();
                connectionError = new AssertionError("cannot connect to " + address + ": " + reason.getMessage(), e);
            }
        }

        private void startServers() throws Exception {
            TestMember member = new TestMember();
            toClose.push(member::close);
            AdapterSupport.awaitReady(member.port());
            addEndpoint("local Fairlead", "127.0.0.1:" + member.port(), true);
            if (EtcdProcess.isInstalled()) {
                Path directory = Files.createTempDirectory("etcd");
                toClose.push(() -> TestMember.deleteRecursively(directory));
                EtcdProcess etcd = new EtcdProcess(directory.resolve("data"));
                toClose.push(etcd::close);
                addEndpoint("local etcd", etcd.address(), true);
            }
        }

        private void addEndpoint(String name, String address, boolean isDisposable) {
            Endpoint endpoint = new Endpoint(name, address, isDisposable);
            toClose.push(endpoint::close);
            endpoints.add(endpoint);
        }

        /**
         * Returns the endpoints. A connection error fails only the first test class, and the remaining classes are
         * skipped.
         */
        List<Endpoint> endpoints() {
            AssertionError first = connectionError;
            if (first != null) {
                connectionError = null;
                endpoints.clear();
                throw first;
            }
            if (endpoints.isEmpty()) {
                throw new TestAbortedException("no server");
            }
            return endpoints;
        }

        @Override
        public void close() throws IOException {
            for (Closeable opened : toClose) {
                opened.close();
            }
        }
    }
}
