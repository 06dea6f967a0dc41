package io.fairlead.client;

import com.grack.nanojson.JsonObject;
import io.fairlead.client.Addresses.Address;
import io.fairlead.client.FairleadException.Reason;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/**
 * Sends each request to one member after the other, until one serves it. All requests of the client are idempotent.
 *
 * <p><b>Threads:</b> any.
 */
final class Members implements AutoCloseable {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    /** A subscription has a keep-alive every 2 seconds. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final Addresses addresses;
    private final Credentials authorization;
    private final ClientMetrics metrics;
    private final Http http;

    /** @param operation names the request in metrics */
    record Request(String operation, String method, String path, String contentType, String body) {
        static Request json(String operation, String method, String path, String body) {
            return new Request(operation, method, path, "application/json", body);
        }
    }

    /** Reads a response with the status 2xx, 404 or 410. If it throws, the next member is tried. */
    interface Reader<T> {
        T read(Response response, Address member) throws IOException;
    }

    Members(List<String> endpoints, Http http, Credentials authorization, ClientMetrics metrics) {
        this.addresses = new Addresses(endpoints);
        this.http = http;
        this.authorization = authorization;
        this.metrics = metrics;
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The query that selects the namespace and group of a name. */
    static String scope(Name name) {
        return "?namespace=" + encode(name.namespace()) + "&group=" + encode(name.group());
    }

    boolean isOutage(FairleadException failure) {
        return authorization.isOutage(failure);
    }

    /** Makes the next request start with another member. */
    void avoid(Address member) {
        addresses.onFailure(member);
    }

    /** Sends a request and closes its response. */
    <T> T call(Request request, Reader<T> reader) {
        return open(request, (response, member) -> {
            T result = reader.read(response, member);
            String unused = response.text(); // The connection is used again only if the body has been read.
            response.close();
            return result;
        });
    }

    /** Sends a request, and leaves the response open if the reader succeeds. Throws a {@link FairleadException}. */
    <T> T open(Request request, Reader<T> reader) {
        Map<String, String> failures = new TreeMap<>();
        List<Address> tried = new ArrayList<>();
        for (Address member = addresses.next(tried);
                member != null && !Thread.currentThread().isInterrupted();
                member = addresses.next(tried)) {
            tried.add(member);
            long start = System.nanoTime();
            boolean isSuccess = false;
            try {
                T result = attempt(member, request, reader);

                isSuccess = true;
                return result;
            } catch (IOException e) {
                failures.put(member.url(), describe(e));
                avoid(member);
            } finally {
                metrics.onRequest(request.operation, isSuccess, Duration.ofNanos(System.nanoTime() - start));
            }
        }
        throw new FairleadException(
                Reason.UNAVAILABLE,
                failures.entrySet().stream()
                        .map(failure -> failure.getKey() + " (" + failure.getValue() + ")")
                        .collect(Collectors.joining(", ", "no Fairlead member is available at ", "")));
    }

    private <T> T attempt(Address member, Request request, Reader<T> reader) throws IOException {
        Address target = member.usable();
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(target.url() + request.path))
                .timeout(RESPONSE_TIMEOUT)
                .header("content-type", request.contentType)
                .method(request.method, HttpRequest.BodyPublishers.ofString(request.body));
        String credentials = authorization.header();
        if (!credentials.isEmpty()) {
            builder.header("authorization", credentials);
        }
        Http sender = target.isResolved() && member.url().startsWith("https:") ? http.verifying(member.host()) : http;
        Response response = sender.send(builder.build(), READ_TIMEOUT);
        try {
            if (response.status() >= 400 && response.status() != 404 && response.status() != 410) {
                FairleadException error = error(response.status(), messageOf(response));
                if (error.reason() == Reason.UNAVAILABLE) {
                    throw new IOException(error.getMessage());
                }
                throw error;
            }
            if (response.status() == 200) {
                authorization.onAccepted(credentials);
            }
            return reader.read(response, member);
        } catch (IOException | RuntimeException e) {
            response.close();
            throw e;
        }
    }

    /** Fails for a response that is not Fairlead's, for example from a proxy. The Spring API has its own field. */
    private static String messageOf(Response response) throws IOException {
        JsonObject json = Json.parse(
                response.expect(response.status(), "application/json").text());
        return Json.string(json, json.has("description") ? "description" : "error");
    }

    /** Converts an error that a member has reported. */
    FairleadException error(int status, String message) {
        return switch (status) {
            case 400, 409, 413 -> new FairleadException(Reason.INVALID, message);
            case 401 -> new FairleadException(Reason.UNAUTHENTICATED, describeCredentials() + " (" + message + ")");
            case 403 -> new FairleadException(Reason.PERMISSION_DENIED, message);
            default -> new FairleadException(Reason.UNAVAILABLE, message);
        };
    }

    private String describeCredentials() {
        String credentials = authorization.header();
        if (credentials.isEmpty()) {
            return "Fairlead requires a token, or a user name and password";
        }
        return credentials.startsWith("Basic ")
                ? "Fairlead rejected the user name or password"
                : "Fairlead rejected the token as wrong, expired or revoked";
    }

    /** The exceptions of the JDK's HTTP client often have no message. */
    static String describe(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
                return "unknown host";
            }
            if (cause instanceof SSLException) {
                return "TLS failed: " + cause.getMessage();
            }
        }
        if (failure instanceof ConnectException && failure.getMessage() == null) {
            return "connection refused";
        }
        String message = String.valueOf(failure.getMessage());
        if (!(failure instanceof HttpTimeoutException) && message.contains("header parser received no bytes")) {
            return "the connection was closed without a response; check the port, http:// or https://, and the client"
                    + " certificate";
        }
        return message;
    }

    @Override
    public void close() {
        http.close();
    }
}
