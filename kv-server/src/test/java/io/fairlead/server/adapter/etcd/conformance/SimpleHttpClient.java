package io.fairlead.server.adapter.etcd.conformance;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** A minimal HTTP/1.1 client for a server's client port. */
record SimpleHttpClient(String address) {
    private static final int TIMEOUT_MILLIS = 60_000;

    /** An HTTP response, with the values of its Content-Type and Allow headers. */
    record Response(int status, String type, String allow, String body) {
        JsonObject json() {
            return JsonParser.parseString(body).getAsJsonObject();
        }
    }

    Response get(String path) throws IOException {
        return readResponse(openConnection("GET", path));
    }

    Response post(String path, String body) throws IOException {
        return readResponse(openPost(path, body));
    }

    Response sendOptionsRequest(String path) throws IOException {
        return readResponse(openConnection("OPTIONS", path));
    }

    /** Sends a POST request and returns a reader for the streamed response. Closing the reader ends the call. */
    BufferedReader postForLines(String path, String body) throws IOException {
        return new BufferedReader(new InputStreamReader(openPost(path, body).getInputStream(), StandardCharsets.UTF_8));
    }

    private HttpURLConnection openPost(String path, String body) throws IOException {
        HttpURLConnection connection = openConnection("POST", path);
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        return connection;
    }

    /** Opens an {@code HttpURLConnection}, because the JDK's {@code HttpClient} fails on etcd's HTTP trailers. */
    private HttpURLConnection openConnection(String method, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + address + path).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }

    private static Response readResponse(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        String type = connection.getContentType();
        String allow = connection.getHeaderField("Allow");
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return new Response(
                    status,
                    type == null ? "" : type,
                    allow == null ? "" : allow,
                    in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
