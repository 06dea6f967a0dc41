package io.fairlead.bench.compare;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;

/** One persistent HTTP/1.1 connection. It needs less CPU than the JDK's clients, and never repeats a request. */
final class BlockingHttp implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket;
    private final InputStream in;

    /** An HTTP request. {@code headers} is empty or consists of lines that each end with CRLF. */
    record Request(String method, String path, String body, String headers) {
        Request(String method, String path, String body) {
            this(method, path, body, "");
        }
    }

    BlockingHttp(InetSocketAddress server) throws IOException {
        socket = new Socket(server.getAddress(), server.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends one request on a new connection, and returns the status; 0 if there was no response. */
    static int sendAndGetStatus(InetSocketAddress server, Request request) {
        try (BlockingHttp http = new BlockingHttp(server)) {
            return http.send(request, part -> {});
        } catch (IOException e) {
            return 0;
        }
    }

    /** Sends a request, passes the parts of the response body to {@code body}, and returns the status. */
    int send(Request request, Consumer<byte[]> body) throws IOException {
        String text = request.method + " " + request.path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + request.headers
                + "Content-Length: " + request.body.length() + "\r\n\r\n" + request.body;
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        int status = Integer.parseInt(readLine().split(" ", -1)[1]);
        int length = 0;
        boolean isChunked = false;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String header = line.toLowerCase(Locale.ROOT);
            if (header.startsWith("content-length:")) {
                length = Integer.parseInt(
                        header.substring(header.indexOf(':') + 1).strip());
            }
            isChunked |= header.equals("transfer-encoding: chunked");
        }
        do {
            length = isChunked ? Integer.parseInt(readLine(), 16) : length;
            body.accept(in.readNBytes(length));
        } while (isChunked && readLine().isEmpty() && length > 0);
        return status;
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
